// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc;

import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.util.NetUtil;
import io.grpc.stub.MetadataUtils;
import io.quorate.core.runtime.ProcessResource;
import io.quorate.node.config.Endpoint;
import java.net.IDN;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Creates gRPC channels with the settings used throughout this module. */
public final class GrpcChannelFactory {
  private static final int CONNECT_TIMEOUT_MILLIS = 2_000;
  private static final int KEEP_ALIVE_TIMEOUT_SECONDS = 5;

  /** The shortest keepalive interval that gRPC allows a client. */
  private static final int KEEP_ALIVE_SECONDS = 10;

  /**
   * The flow control window, large enough that round trips do not throttle a fast link. It is
   * fixed, because automatic tuning sends pings between small messages.
   */
  public static final int FLOW_CONTROL_WINDOW_BYTES = 4 << 20;

  private static final ProcessResource<ExecutorService> THREADS =
      ProcessResource.cached("quorate-connect");

  private GrpcChannelFactory() {}

  /**
   * Resolves the host and creates a single-connection channel, which connects on its first call.
   *
   * <p>Call listeners run on the caller's event loop, or on any if the caller is not on one.
   * Retries, compression and proxies are disabled. gRPC's own resolver is avoided because it logs a
   * warning for every unknown name.
   *
   * <p>Every failure, including one thrown by {@code onOpened}, is passed to {@code onFailure}.
   * Otherwise it would be lost on a background thread and the caller would wait forever. The
   * callbacks run before this method returns unless a DNS lookup, certificates or a token are
   * needed.
   *
   * @param attempt the attempt number, used to rotate through the host's addresses
   * @param tls the TLS files, or null for plaintext
   * @param token the token sent with each call, or null
   * @param messageBytesMax the maximum inbound message size
   */
  public static void open(
      EventLoops loops,
      Endpoint endpoint,
      int attempt,
      @Nullable TlsFiles tls,
      @Nullable BearerToken token,
      int messageBytesMax,
      Consumer<ManagedChannel> onOpened,
      Consumer<Status> onFailure) {
    EventLoopGroup loop = loops.currentOrAll();
    Consumer<ChannelCredentials> work =
        credentials -> {
          InetSocketAddress address = resolve(endpoint, attempt);
          ManagedChannel channel =
              createChannel(loops, loop, endpoint, address, credentials, token, messageBytesMax);
          try {
            onOpened.accept(channel);
          } catch (RuntimeException | Error e) {
            channel.shutdownNow();
            throw e;
          }
        };
    boolean blocks = token != null || needsDns(endpoint.host());
    Executor executor =
        blocks ? loops.resources().get(THREADS) : tls == null ? Runnable::run : loop;
    var _ =
        CompletableFuture.completedFuture(InsecureChannelCredentials.create())
            .thenCompose(plain ->
                tls == null
                    ? CompletableFuture.completedFuture(plain)
                    : tls.channelCredentials(loops.resources()))
            .thenAcceptAsync(work, executor)
            .whenComplete((_, failure) -> {
              if (failure != null) {
                onFailure.accept(statusOf(Objects.requireNonNullElse(failure.getCause(), failure)));
              }
            });
  }

  private static Status statusOf(Throwable failure) {
    Status status =
        switch (failure) {
          case UnknownHostException _ -> Status.UNAVAILABLE.withDescription("unknown host");
          // The JVM also throws this error if it cannot create another thread.
          case OutOfMemoryError _ ->
              Status.RESOURCE_EXHAUSTED.withDescription(failure.getMessage());
          default -> Status.INTERNAL.withDescription(String.valueOf(failure.getMessage()));
        };
    return status.withCause(failure);
  }

  private static ManagedChannel createChannel(
      EventLoops loops,
      EventLoopGroup loop,
      Endpoint endpoint,
      InetSocketAddress address,
      ChannelCredentials credentials,
      @Nullable BearerToken token,
      int messageBytesMax) {

    boolean tls = !(credentials instanceof InsecureChannelCredentials);
    NettyChannelBuilder builder =
        NettyChannelBuilder.forAddress(address, credentials)
            .eventLoopGroup(loop)
            .channelType(loops.channelType())
            .directExecutor()
            .offloadExecutor(Runnable::run)
            .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
            .flowControlWindow(FLOW_CONTROL_WINDOW_BYTES)
            .maxInboundMessageSize(messageBytesMax)
            .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
            .keepAliveTimeout(KEEP_ALIVE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
            .keepAliveWithoutCalls(false)
            .disableRetry()
            .disableServiceConfigLookUp()
            .proxyDetector(to -> null);
    loops.options().forEach(builder::withOption);
    if (tls && !isLiteral(endpoint.host())) {
      // Use the host name as the authority, because TLS verifies the server's certificate against
      // it.
      builder.overrideAuthority(IDN.toASCII(endpoint.host()));
    }
    if (token != null) {
      builder.intercept(MetadataUtils.newAttachHeadersInterceptor(token.headers(endpoint, tls)));
    }
    return builder.build();
  }

  private static boolean isLiteral(String host) {
    return host.indexOf(':') >= 0 || NetUtil.isValidIpV4Address(host);
  }

  static boolean needsDns(String host) {
    return !host.equals("localhost") && !isLiteral(host);
  }

  /**
   * Resolves the host through the JVM's DNS cache. May block on DNS. The result omits the host
   * name, because gRPC parses names as part of a URI and rejects those that contain an underscore
   * or end in a number, as container names often do.
   *
   * @param attempt the attempt number, used to rotate through the host's addresses
   */
  private static InetSocketAddress resolve(Endpoint endpoint, int attempt) {
    try {
      InetAddress[] addresses = InetAddress.getAllByName(endpoint.host());
      InetAddress address = addresses[Math.floorMod(attempt, addresses.length)];
      InetAddress nameless =
          address instanceof Inet6Address scoped && scoped.getScopeId() != 0
              ? Inet6Address.getByAddress(null, address.getAddress(), scoped.getScopeId())
              : InetAddress.getByAddress(address.getAddress());
      return new InetSocketAddress(nameless, endpoint.port());
    } catch (UnknownHostException e) {
      throw new CompletionException(e);
    }
  }
}
