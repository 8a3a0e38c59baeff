// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.server;

import com.google.common.base.Throwables;
import io.grpc.HandlerRegistry;
import io.grpc.InsecureServerCredentials;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettySslContextServerCredentials;
import io.quorate.api.GroupId;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.runtime.ProcessResource;
import io.quorate.grpc.EventLoops;
import io.quorate.grpc.GrpcChannelFactory;
import io.quorate.grpc.InboundConnections;
import io.quorate.grpc.ListenAddress;
import io.quorate.grpc.ReloadingServerTlsContext;
import io.quorate.grpc.TlsFiles;
import io.quorate.grpc.codec.Frame;
import io.quorate.grpc.codec.GroupHeader;
import io.quorate.grpc.codec.GrpcMethodDescriptors;
import io.quorate.grpc.codec.MessageStream;
import io.quorate.grpc.codec.RefusalCodec;
import io.quorate.grpc.codec.StreamType;
import io.quorate.grpc.mux.ChannelPool;
import io.quorate.grpc.mux.StreamAcceptor;
import io.quorate.grpc.plain.PlainGroup;
import io.quorate.grpc.plain.PlainServices;
import io.quorate.grpc.proto.ReplicaGrpc;
import io.quorate.node.config.Endpoint;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A listening port. Replicas of different groups that are configured with the same address share
 * the port and its connections. Calls are routed by their group header, and a call without one goes
 * to the group whose name sorts first, unless it is for one of the {@link PlainServices}.
 */
final class SharedServerPort {
  private static final int KEEP_ALIVE_SECONDS = 2;
  private static final int KEEP_ALIVE_TIMEOUT_SECONDS = 5;
  private static final long CLOSE_GRACE_MILLIS = 500;

  /**
   * The ports that this process has bound, so that other groups can share them. Guarded by the
   * map's monitor.
   */
  private static final ProcessResource<Map<ListenAddress, SharedServerPort>> PORTS =
      new ProcessResource<>(_ -> new HashMap<>());

  private final EventLoops loops;
  private final Map<ListenAddress, SharedServerPort> open;
  private final ListenAddress listen;
  private final @Nullable TlsFiles files;
  private final int messageBytesMax;
  private final @Nullable ReloadingServerTlsContext tls;
  private final ExpectedGroups expected = new ExpectedGroups(System::nanoTime);
  private final RequestSizeLimiter sizes = new RequestSizeLimiter();
  private final Server server;
  private final GroupRouter router;
  private final StreamAcceptor sharedStreams;
  private final ChannelPool channels;
  private final ConcurrentSkipListMap<String, ServiceRegistry> groups;
  private final @Nullable PeriodicReloader reloader;
  private boolean closed; // guarded by open

  private SharedServerPort(
      ServerConfig config, ServiceRegistry services, Duration tlsReloadInterval) {
    InetSocketAddress address = address(config);
    loops = config.loops();
    open = loops.resources().get(PORTS);
    listen = config.listen();
    files = config.tls();
    messageBytesMax = config.limits().messageBytesMax();
    tls = files == null ? null : new ReloadingServerTlsContext(files);
    channels = new ChannelPool(loops);
    groups = new ConcurrentSkipListMap<>(Map.of(config.group().value(), services));
    expected.onStarting(config.group());
    HostService host = HostService.of(loops.resources());
    router =
        new GroupRouter(
            loops, groups, name -> expected.includes(name) || host.lists(config.listen(), name));
    sharedStreams = new StreamAcceptor(loops, router, router::accept, messageBytesMax);
    server = start(config, address);
    reloader =
        tls == null ? null : PeriodicReloader.start(loops, this::reloadTls, tlsReloadInterval);
  }

  /**
   * Binds the port for a group, or joins it if another group has already bound it.
   *
   * @throws ServerBindException if the address is in use or is not local
   * @throws IllegalArgumentException if the TLS files cannot be read
   */
  static SharedServerPort open(
      ServerConfig config, ServiceRegistry services, Duration tlsReloadInterval) {
    Map<ListenAddress, SharedServerPort> open = config.loops().resources().get(PORTS);
    synchronized (open) {
      SharedServerPort known = open.get(config.listen());
      if (known != null && !known.groups.containsKey(config.group().value())) {
        known.join(config, services);
        return known;
      }
      SharedServerPort port = new SharedServerPort(config, services, tlsReloadInterval);
      open.put(ListenAddress.of(port.endpoint()), port);
      return port;
    }
  }

  private void reloadTls() {
    Objects.requireNonNull(tls).reload(loops.resources());
  }

  private void join(ServerConfig config, ServiceRegistry services) {
    if (!Objects.equals(files, config.tls())
        || messageBytesMax != config.limits().messageBytesMax()) {
      throw new ServerBindException(
          "cannot listen on "
              + listen
              + ": group "
              + groups.firstKey()
              + " in this process already uses the port with different quorate.tls or"
              + " quorate.grpc.message settings. Configure group "
              + config.group()
              + " with the same settings or a different port",
          null);
    }
    expected.onStarting(config.group());
    router.everShared = true;
    groups.put(config.group().value(), services);
  }

  /**
   * Removes a group, and releases the port if it was the last one. Blocks for up to about one
   * second.
   */
  void leave(GroupId group) {
    synchronized (open) {
      groups.remove(group.value());
      expected.onStartEnded(group);
      if (!groups.isEmpty() || closed) {
        return;
      }
      closed = true;
      open.remove(ListenAddress.of(endpoint()), this);
      // Unbind under the lock, or a group that is starting would find the address in use.
      server.shutdown();
      loops.awaitClosedSockets(CLOSE_GRACE_MILLIS);
    }
    if (reloader != null) {
      reloader.close();
    }
    sharedStreams.closeStreams();
    try {
      if (!server.awaitTermination(CLOSE_GRACE_MILLIS, TimeUnit.MILLISECONDS)) {
        server.shutdownNow();
        var _ = server.awaitTermination(CLOSE_GRACE_MILLIS, TimeUnit.MILLISECONDS);
      }
    } catch (InterruptedException e) {
      server.shutdownNow();
      Thread.currentThread().interrupt();
    }
  }

  /** Returns the bound address, with the actual port if the configured one is 0. */
  Endpoint endpoint() {
    return new Endpoint(listen.host(), server.getPort());
  }

  /** Returns true if more than one group uses this port. */
  boolean isShared() {
    return groups.size() > 1;
  }

  /** Returns the server's TLS context, or null for plaintext. */
  @Nullable ReloadingServerTlsContext tls() {
    return tls;
  }

  /** Returns the outbound connection pool shared by all groups on this port. */
  ChannelPool channels() {
    return channels;
  }

  RequestSizeLimiter sizes() {
    return sizes;
  }

  PlainServices plain() {
    return router.plain;
  }

  ExpectedGroups expectedGroups() {
    return expected;
  }

  private Server start(ServerConfig config, InetSocketAddress address) {

    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(
                address,
                tls == null
                    ? InsecureServerCredentials.create()
                    : NettySslContextServerCredentials.create(tls))
            .bossEventLoopGroup(loops.group())
            .workerEventLoopGroup(loops.group())
            .directExecutor()
            .addStreamTracerFactory(sizes)
            .fallbackHandlerRegistry(sharedStreams)
            .maxInboundMessageSize(config.limits().messageBytesMax())
            .flowControlWindow(GrpcChannelFactory.FLOW_CONTROL_WINDOW_BYTES)
            .permitKeepAliveTime(1, TimeUnit.SECONDS)
            .permitKeepAliveWithoutCalls(true)
            .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
            .keepAliveTimeout(KEEP_ALIVE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    loops.options().forEach(builder::withChildOption);
    InboundConnections.install(builder, loops);
    Server built = builder.build();
    try {
      return built.start();
    } catch (IOException e) {
      built.shutdownNow();
      String reason = reason(e);
      boolean taken = reason.contains("in use");
      throw new ServerBindException(
          "cannot listen on "
              + config.listen()
              + ": "
              + reason
              + (taken
                  ? ". Stop the replica or other process that is using the port, or change the"
                      + " address"
                  : ". The host must be an address of this machine, and the port must be free."
                      + " Correct the address")
              + addressSource(config),
          e);
    }
  }

  private static InetSocketAddress address(ServerConfig config) {
    try {
      return config.listen().resolveLocal();
    } catch (UnknownHostException e) {
      throw new ServerBindException(
          "cannot listen on "
              + config.listen()
              + ": "
              + e.getMessage()
              + ". Correct the address"
              + addressSource(config),
          e);
    }
  }

  /**
   * Returns a suffix for bind errors that tells the user which setting determines the listen
   * address.
   */
  private static String addressSource(ServerConfig config) {
    Endpoint advertised = config.members().get(config.self());
    return advertised != null && config.listen().equals(ListenAddress.of(advertised))
        ? " of node " + config.self() + " in quorate.members, or set quorate.listen"
        : " in quorate.listen";
  }

  private static String reason(IOException e) {
    String text = String.valueOf(Throwables.getRootCause(e).getMessage());
    // Strip the name of the system call, which native sockets add to the message.
    int failed = text.indexOf("failed: ");
    return failed < 0 ? text : text.substring(failed + "failed: ".length());
  }

  /** Routes each call to the group named in its header. */
  private static final class GroupRouter extends HandlerRegistry {
    private static final Refusal GROUP_NOT_NAMED =
        Refusal.of(
            RefusalCode.UNSUPPORTED,
            "several groups share this port. Name one with --group, or with the connection setting"
                + " 'group'. 'quorate status --all-groups' lists them");

    private final ConcurrentSkipListMap<String, ServiceRegistry> groups;

    /**
     * Whether the port has served several groups. A call for an absent group then means that its
     * replica is stopped. Otherwise the caller has the wrong address or name, which the handshake
     * reports.
     */
    private volatile boolean everShared;

    private final PlainServices plain;
    private final Predicate<String> expected;

    GroupRouter(
        EventLoops loops,
        ConcurrentSkipListMap<String, ServiceRegistry> groups,
        Predicate<String> expected) {
      this.plain = new PlainServices(loops, this::plainGroup);
      this.expected = expected;
      this.groups = groups;
    }

    @Override
    public List<ServerServiceDefinition> getServices() {
      return plain.getServices();
    }

    private void accept(StreamType type, MessageStream<Frame> stream, Metadata headers) {
      String name = GroupHeader.read(headers);
      ServiceRegistry services =
          everShared && name != null
              ? groups.get(name)
              : groups.values().stream().findFirst().orElse(null);
      if (services == null) {
        stream.close(unavailable(headers));
      } else {
        services.streams.accept(type, stream, headers);
      }
    }

    /** Plain calls have no handshake that would detect a wrong group, so this never guesses. */
    private PlainGroup plainGroup(Metadata headers) {
      String name = GroupHeader.read(headers);
      if (name == null && everShared) {
        throw Status.INVALID_ARGUMENT
            .withDescription(
                "several groups share this port. Send the header 'quorate-group: NAME'")
            .asRuntimeException();
      }
      ServiceRegistry services =
          name == null ? groups.values().stream().findFirst().orElse(null) : groups.get(name);
      if (services == null && name != null && !expected.test(name)) {
        throw Status.NOT_FOUND
            .withDescription(
                "this port has no group "
                    + name
                    + ". Correct the header 'quorate-group' or the address")
            .asRuntimeException();
      }
      PlainGroup group = services == null ? null : services.plain();
      if (group == null) {
        throw unavailable(headers).asRuntimeException();
      }
      return group;
    }

    @Override
    public @Nullable ServerMethodDefinition<?, ?> lookupMethod(
        String name, @Nullable String authority) {
      if (PlainServices.includes(name)) {
        return plain.lookupMethod(name);
      }
      for (ServiceRegistry services : groups.values()) {
        ServerMethodDefinition<?, ?> method = services.method(name);
        if (method != null) {
          return everShared ? routingMethod(name, method) : method;
        }
      }
      // The replica is starting or closing, so respond with UNAVAILABLE. gRPC's default,
      // UNIMPLEMENTED, would make the caller report a wrong address and back off for seconds.
      if (groups.isEmpty()) {
        return ServerMethodDefinition.create(
            GrpcMethodDescriptors.stream(
                name, GrpcMethodDescriptors.BYTES, GrpcMethodDescriptors.BYTES),
            (call, headers) -> RefusalCodec.reject(call, unavailable(headers)));
      }
      return null;
    }

    /**
     * Returns a method definition that dispatches each call to its target group. All groups have
     * the same methods, so the descriptor can be taken from any of them.
     */
    private <Q, R> ServerMethodDefinition<Q, R> routingMethod(
        String name, ServerMethodDefinition<Q, R> template) {
      return ServerMethodDefinition.create(
          template.getMethodDescriptor(),
          (call, headers) -> {
            if (GroupHeader.read(headers) == null
                && ReplicaGrpc.SERVICE_NAME.equals(call.getMethodDescriptor().getServiceName())) {
              return RefusalCodec.reject(call, GROUP_NOT_NAMED);
            }
            ServerMethodDefinition<Q, R> method = findTargetMethod(name, template, headers);
            return method == null
                ? RefusalCodec.reject(call, unavailable(headers))
                : method.getServerCallHandler().startCall(call, headers);
          });
    }

    @SuppressWarnings("unchecked") // Methods with the same name have the same types.
    private <Q, R> @Nullable ServerMethodDefinition<Q, R> findTargetMethod(
        String name, ServerMethodDefinition<Q, R> template, Metadata headers) {
      String group = GroupHeader.read(headers);
      if (group == null) {
        return template;
      }
      ServiceRegistry services = groups.get(group);
      return services == null ? null : (ServerMethodDefinition<Q, R>) services.method(name);
    }

    private static Status unavailable(Metadata headers) {
      String group = GroupHeader.read(headers);
      String text =
          group == null
              ? "the replica is starting or closing"
              : "group " + group + " is not running on this port";
      return Status.UNAVAILABLE.withDescription(text);
    }
  }
}
