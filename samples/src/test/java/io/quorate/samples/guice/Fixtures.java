// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.guice;

import com.google.inject.Key;
import com.google.inject.Module;
import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.api.typed.TypedLog;
import io.quorate.core.port.LocalGateway;
import io.quorate.core.port.LogStore;
import io.quorate.core.port.SnapshotStore;
import io.quorate.core.port.Transport;
import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.node.ConfigBuilder;
import io.quorate.node.QuorateConfig;
import io.quorate.node.config.Endpoint;
import io.quorate.node.plugin.Network;
import io.quorate.node.plugin.StorageEngine;
import io.quorate.samples.guice.Shop.Command;
import io.quorate.samples.guice.Shop.Total;
import io.quorate.sim.contract.FreePorts;
import io.quorate.sim.disk.SimDisk;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Modules, keys and fakes that the tests of this package share. */
final class Fixtures {
  static final Key<TypedLog<Command, Total, String>> SHOP = new Key<>() {};

  static final Module APP =
      new ShopModule(
          new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8));

  static final Module STRICT =
      binder -> {
        binder.requireExplicitBindings();
        binder.requireExactBindingAnnotations();
        binder.requireAtInjectOnConstructors();
        binder.disableCircularProxies();
      };

  private Fixtures() {}

  /** Returns the settings of a group with the single member n1, without a backend. */
  static ConfigBuilder settings(String group, Path directory) {
    return QuorateConfig.builder()
        .set("group", group)
        .set("data-dir", directory)
        .member("n1", FreePorts.address());
  }

  static QuorateConfig raft(String group, Path directory) {
    return settings(group, directory).set("backend", "raft").node("n1");
  }

  /** Keeps the log and the snapshots of one replica in memory. */
  static final class MemoryStorage implements StorageEngine {
    private record Stores(LogStore log, SnapshotStore snapshots) implements Opened {
      @Override
      public void close() {}
    }

    @Override
    public Opened open(Path directory, GroupId group, NodeId node, String backend) {
      return new Stores(new SimDisk().openLog(), new SimDisk().openSnapshots());
    }

    @Override
    public boolean inspect(Path directory, PrintWriter out) {
      return true;
    }
  }

  /** A network without sockets, which is enough for a group with one member. */
  static final class StubNetwork implements Network, Network.ReplicaEnd, Transport {
    volatile boolean opened;

    @Override
    public ReplicaEnd open(Place place) {
      opened = true;
      return this;
    }

    @Override
    public RemoteReplica connect(@Nullable GroupId group, Endpoint address) {
      throw new UnsupportedOperationException("there is no other replica");
    }

    @Override
    public Transport transport() {
      return this;
    }

    @Override
    public void serve(LocalGateway handler) {}

    @Override
    public void stopServing() {}

    @Override
    public void start(Listener listener) {}

    @Override
    public void send(NodeId to, List<ProtocolMessage> messages) {}

    @Override
    public void close() {}
  }
}
