// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.runtime.ProcessResources;
import io.quorate.grpc.access.AccessControl;
import io.quorate.grpc.access.AccessRules;
import io.quorate.grpc.client.ClientConfig;
import io.quorate.grpc.peer.PeerConfig;
import io.quorate.grpc.server.ServerConfig;
import io.quorate.node.config.Endpoint;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The settings of a server, peer or client. By default it is on loopback, and retries quickly. */
public final class TestConfig {
  public static final EventLoops LOOPS = EventLoops.of(ProcessResources.SHARED);

  public static final GroupId ORDERS = GroupId.of("orders");

  public @Nullable GroupId group = ORDERS;
  public NodeId self = NodeId.of("n1");
  public ListenAddress listen = new ListenAddress("127.0.0.1", 0);
  public SortedMap<NodeId, Endpoint> members = new TreeMap<>();
  public @Nullable TlsFiles tls;
  public @Nullable BearerToken token;
  public AccessControl access = AccessControl.of(AccessRules.OPEN);
  public boolean replica;
  public String hash = "5eed";
  public int generation;
  public int messageBytesMax = 80 << 20;
  public long queueBytesMax = 64L << 20;
  public int callsMax = 1 << 17;
  public Duration backoffMin = Duration.ofMillis(5);
  public Duration backoffMax = Duration.ofMillis(50);
  public Duration handshakeTimeout = Duration.ofSeconds(3);

  /** Changes some settings. */
  public interface Change extends Consumer<TestConfig> {}

  public TestConfig with(Change... changes) {
    List.of(changes).forEach(change -> change.accept(this));
    return this;
  }

  /** Makes every retry so late that a test which needs one times out. */
  public void disableRetries() {
    backoffMin = Duration.ofHours(1);
    backoffMax = backoffMin;
  }

  public TransportLimits limits() {
    return new TransportLimits(
        messageBytesMax,
        queueBytesMax,
        queueBytesMax,
        callsMax,
        backoffMin,
        backoffMax,
        backoffMax,
        handshakeTimeout);
  }

  public ServerConfig server() {
    return new ServerConfig(
        LOOPS, Objects.requireNonNull(group), self, listen, members, tls, access, limits());
  }

  public PeerConfig peer() {
    return new PeerConfig(
        LOOPS,
        Objects.requireNonNull(group),
        self,
        UUID.randomUUID(),
        hash,
        members,
        tls,
        access,
        limits(),
        generation);
  }

  public ClientConfig client() {
    return new ClientConfig(LOOPS, group, tls, token, limits(), replica);
  }
}
