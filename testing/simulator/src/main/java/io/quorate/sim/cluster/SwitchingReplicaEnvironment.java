// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.LogSeal;
import io.quorate.core.port.Backend;
import io.quorate.core.port.LogStore;
import io.quorate.core.port.ObjectStore;
import io.quorate.core.port.RemoteLogManager;
import io.quorate.core.port.SmallFile;
import io.quorate.core.runtime.ReplicaObserver;
import io.quorate.core.runtime.replica.Replica;
import io.quorate.core.runtime.switching.InitialMembership;
import io.quorate.core.runtime.switching.ReplicaLifecycle;
import io.quorate.sim.disk.SimLogStore;
import io.quorate.sim.trace.TraceKind;
import io.quorate.sim.world.CrashSwitch;
import io.quorate.sim.world.SimRandom;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Adds the I/O and the checks for backend switches to a {@link SimReplicaEnvironment}. */
final class SwitchingReplicaEnvironment extends SimReplicaEnvironment
    implements RemoteLogPlugin.BlockingContext {
  private final BackendSwitchHistory history;
  private final Consumer<BackendSwitchStep> steps;
  private final BackendSwitchChecker checker;
  private final SimNode.ProcessContext observed;
  private final BlockingActorHost host;
  private final SimRandom random;
  private @Nullable ReplicaLifecycle replica;
  private boolean converted;

  SwitchingReplicaEnvironment(
      SimCluster cluster,
      SimNode node,
      SimNode.ProcessContext started,
      BackendSwitchHistory history,
      Consumer<BackendSwitchStep> steps) {
    super(cluster, node, started);
    this.history = history;
    this.steps = steps;
    checker = new BackendSwitchChecker(node, cluster.world(), history, this::pendingSeal, steps);
    observed =
        new SimNode.ProcessContext(
            started.crashSwitch(),
            started.random(),
            started.host(),
            checker.observe(started.machine()),
            started.metrics());
    host = new BlockingActorHost(started.host());
    random = started.random().child("switch");
  }

  @Override
  ReplicaLifecycle start() {
    if (node.disk().configuredGeneration() < 0) {
      // A new machine is sometimes configured with the initial backend, which may be outdated. A
      // machine whose disk was replaced is configured with the current backend by default.
      boolean outdated = node.runNumber() == 1 && random.coin() && !node.config().isWritten();
      node.disk().configure(outdated ? 0 : history.generationOf(node.configFile().backend()));
    }
    replica = new ReplicaLifecycle(node.configFile(), this, host, observer());
    return replica;
  }

  @Override
  ReplicaObserver checker() {
    return checker;
  }

  /** Releases the threads of a process that has crashed, or whose run has ended. */
  void close() {
    process.crashSwitch().kill();
    host.close();
  }

  private @Nullable LogSeal pendingSeal() {
    Replica running = replica == null ? null : replica.replica();
    return running == null ? null : running.seal();
  }

  @Override
  public String storedBackend() {
    return history.spec(node.disk().configuredGeneration()).name();
  }

  @Override
  @Nullable UUID logId(BackendSpec spec) {
    var reader = new InstantBucketReader(Objects.requireNonNull(cluster.objectStore()));
    RemoteLogManager log = history.catalog().remoteLog(spec, reader, random.child("probe"));
    try {
      return log == null ? null : log.id();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public boolean usesObjectStore(BackendSpec spec) {
    return history.catalog().usesObjectStore(spec);
  }

  @Override
  public Backend backend(BackendSpec spec) {
    return history.catalog().backend(spec);
  }

  @Override
  public @Nullable RemoteLogManager remoteLog(BackendSpec spec) {
    return history.catalog().remoteLog(spec, this, random);
  }

  @Override
  public Replica.Components open(BackendSpec spec, InitialMembership members, ObjectStore objects) {
    int generation = members.directory().generation();
    history.checkSuccessor(node.id().value(), generation, spec);
    history.checkStart(node, generation, converted);
    if (replica != null) {
      steps.accept(BackendSwitchStep.STARTING);
    }
    SimBackendGeneration opened = history.get(generation);
    if (generation == 0 && node.disk().configuredGeneration() > 0) {
      // A new data directory starts in generation 0, even if the configuration names a later
      // backend.
      SimBackendGeneration configured = history.get(node.disk().configuredGeneration());
      opened =
          new SimBackendGeneration(
              0,
              configured.backend(),
              configured.usesObjectStore() ? configured.invariants() : List.of(),
              configured.oracle());
    }
    String agreement = "generation " + generation + " of " + spec.name() + " " + spec.settings();
    cluster.world().tell(TraceKind.LIFE, node.id().value(), null, "runs " + agreement, generation);
    return node.backend().open(observed, opened, members, objects, agreement, observer());
  }

  @Override
  public SmallFile backendFile() {
    return new CrashingFile("backend", node.disk().backend(), process.crashSwitch());
  }

  @Override
  public void replaceLog(String backend, Consumer<LogStore> initializer) {
    if (replica == null) {
      cluster.world().coverage().hit("switch.conversion resumed");
    }
    process.crashSwitch().call("delete the log");
    history.checkLogDeletion(node);
    node.disk().deleteLog();
    converted = true;
    initializer.accept(
        new SimLogStore(node.disk(), process.crashSwitch(), random, (write, discarded) -> {}));
    process.crashSwitch().call("write the members file");
  }

  @Override
  public ObjectStore openStore() {
    steps.accept(BackendSwitchStep.STORE_OPENED);
    return Objects.requireNonNull(cluster.objectStore())
        .open(node.id(), node.runNumber(), process.crashSwitch(), random);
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
