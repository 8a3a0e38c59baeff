// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc;

import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.stub.MetadataUtils;
import java.net.IDN;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Opens connections in the one way that suits all of this module. */
public final class Channels {
  private static final int CONNECT_TIMEOUT_MILLIS = 2_000;
  private static final int KEEP_ALIVE_TIMEOUT_SECONDS = 5;

  /** The shortest that gRPC allows a client. */
  private static final int KEEP_ALIVE_SECONDS = 10;

  /** Room for what is on the way, so that a fast line is not held up by its round trips. */
  public static final int FLOW_CONTROL_WINDOW_BYTES = 4 << 20;

  private Channels() {}

  /**
   * Looks the host up and prepares a channel of one connection, which connects at the first call.
   *
   * <p>Calls are answered on the event loops. Nothing is retried, compressed, or sent through a
   * proxy. (gRPC's own way to find a host logs a warning whenever a name is unknown.)
   *
   * <p>Whatever goes wrong, in {@code opened} too, is told to {@code failed}: this runs on threads
   * that nobody watches, and who waits for the connection must not wait for ever. Both are called
   * before this returns if nothing has to be read: no name service, no certificates.
   *
   * @param attempt number of the attempt; a host with several addresses gets each in turn
   * @param tls null for plain text
   * @param token sent with each call; null if there is none
   * @param messageBytesMax largest message accepted
   */
  public static void open(
      Endpoint endpoint,
      int attempt,
      @Nullable TlsFiles tls,
      @Nullable Token token,
      int messageBytesMax,
      Consumer<ManagedChannel> opened,
      Consumer<Status> failed) {
    Runnable work =
        () -> {
          ManagedChannel channel = null;
          try {
            channel = channel(endpoint, endpoint.resolve(attempt), tls, token, messageBytesMax);
            opened.accept(channel);
          } catch (UnknownHostException e) {
            failed.accept(Status.UNAVAILABLE.withDescription("unknown host").withCause(e));
          } catch (Throwable e) {
            if (channel != null) {
              channel.shutdownNow();
            }
            failed.accept(
                Status.INTERNAL.withDescription(String.valueOf(e.getMessage())).withCause(e));
          }
        };
    if (tls == null && token == null && endpoint.isLocalOrLiteral()) {
      work.run();
      return;
    }
    try {
      Thread.ofVirtual().name("quorate-grpc-open").start(work);
    } catch (OutOfMemoryError e) { // the system gives no more threads
      failed.accept(Status.RESOURCE_EXHAUSTED.withDescription(e.getMessage()).withCause(e));
    }
  }

  private static ManagedChannel channel(
      Endpoint endpoint,
      InetSocketAddress address,
      @Nullable TlsFiles tls,
      @Nullable Token token,
      int messageBytesMax) {
    EventLoops loops = EventLoops.shared();
    ChannelCredentials credentials =
        tls == null ? InsecureChannelCredentials.create() : tls.channel();
    NettyChannelBuilder builder =
        NettyChannelBuilder.forAddress(address, credentials)
            .eventLoopGroup(loops.group())
            .channelType(loops.channelType())
            .directExecutor()
            .offloadExecutor(Runnable::run)
            .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
            .initialFlowControlWindow(FLOW_CONTROL_WINDOW_BYTES)
            .maxInboundMessageSize(messageBytesMax)
            .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
            .keepAliveTimeout(KEEP_ALIVE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
            .keepAliveWithoutCalls(false)
            .disableRetry()
            .disableServiceConfigLookUp()
            .proxyDetector(to -> null);
    loops.options().forEach(builder::withOption);
    if (tls != null && !endpoint.isLiteral()) {
      builder.overrideAuthority(IDN.toASCII(endpoint.host())); // what the certificate must name
    }
    if (token != null) {
      builder.intercept(
          MetadataUtils.newAttachHeadersInterceptor(token.headers(endpoint, tls != null)));
    }
    return builder.build();
  }
}
