// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.core.group.BackendSpec;
import io.quorate.core.port.Backend;
import io.quorate.core.port.LogStore;
import io.quorate.core.port.ObjectStore;
import io.quorate.core.port.RemoteLogManager;
import io.quorate.core.port.SmallFile;
import io.quorate.core.runtime.switching.ReplicaLifecycle;
import io.quorate.sim.disk.SimLogStore;
import io.quorate.sim.trace.TraceKind;
import io.quorate.sim.world.CrashSwitch;
import io.quorate.sim.world.SimRandom;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Adds the I/O for backend switches to a {@link SimReplicaEnvironment}. */
abstract sealed class SwitchingReplicaEnvironment extends SimReplicaEnvironment
    implements RemoteLogPlugin.BlockingContext
    permits CheckedSwitchEnvironment, OperatedEnvironment {
  final SimRandom random;
  private final BackendCatalog catalog;
  private final BlockingActorHost host;

  SwitchingReplicaEnvironment(
      SimCluster cluster, SimNode node, SimNode.ProcessContext started, BackendCatalog catalog) {
    super(cluster, node, started);
    this.catalog = catalog;
    host = new BlockingActorHost(started.host());
    random = started.random().child("switch");
  }

  @Override
  ReplicaLifecycle start() {
    return ReplicaLifecycle.load(node.configFile(), this, host, observer()).start();
  }

  /** Traces the start of a backend, and returns the text that peers must share to connect. */
  final String announce(int generation, BackendSpec spec) {
    String agreement = "generation " + generation + " of " + spec.name() + " " + spec.settings();
    cluster
        .world()
        .tell(TraceKind.LIFE, node.machine().value(), null, "runs " + agreement, generation);
    return agreement;
  }

  void beforeLogDeletion() {}

  /** Releases the threads of a process that has crashed, or whose run has ended. */
  void close() {
    process.crashSwitch().kill();
    host.close();
  }

  @Override
  @Nullable UUID logId(BackendSpec spec) {
    var reader = new InstantBucketReader(Objects.requireNonNull(cluster.objectStore()));
    RemoteLogManager log = catalog.remoteLog(spec, reader, random.child("probe"));
    try {
      return log == null ? null : log.id();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public boolean usesObjectStore(BackendSpec spec) {
    return catalog.usesObjectStore(spec);
  }

  @Override
  public Backend backend(BackendSpec spec) {
    return catalog.backend(spec);
  }

  @Override
  public @Nullable RemoteLogManager remoteLog(BackendSpec spec) {
    return catalog.remoteLog(spec, this, random);
  }

  @Override
  public SmallFile backendFile() {
    return new CrashingFile("backend", node.disk().backend(), process.crashSwitch());
  }

  @Override
  public void replaceLog(String backend, Consumer<LogStore> initializer) {

    process.crashSwitch().call("delete the log");
    beforeLogDeletion();
    node.disk().deleteLog();
    node.disk().setLogBackend(backend);
    initializer.accept(
        new SimLogStore(node.disk(), process.crashSwitch(), random, (write, discarded) -> {}));
    process.crashSwitch().call("write the members file");
  }

  @Override
  public ObjectStore openStore() {

    return Objects.requireNonNull(cluster.objectStore())
        .open(node.machine(), node.runNumber(), process.crashSwitch(), random);
  }

  @Override
  public void await(CompletableFuture<?> future, Duration timeout) {
    host.await(future, nanoTime() + timeout.toNanos());
  }

  @Override
  public long nanoTime() {
    return node.clock().now().monotonicNanos();
  }

  /** A file whose writes can be interrupted by a power failure. */
  private record CrashingFile(String name, SmallFile file, CrashSwitch power) implements SmallFile {
    @Override
    public byte @Nullable [] read() {
      return file.read();
    }

    @Override
    public void replace(byte[] bytes) {
      power.call("write the " + name + " file");
      file.replace(bytes);
    }
  }
}
