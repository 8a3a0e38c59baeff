// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.api.NodeId;
import io.quorate.core.port.ObjectStore;
import io.quorate.sim.world.CrashSwitch;
import io.quorate.sim.world.Participant;
import io.quorate.sim.world.SimRandom;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/**
 * What the processes of a run need to switch backends. It uses threads, so the lab must not create
 * it.
 */
public abstract class SwitchSupport implements Participant {
  final SimCluster cluster;
  private final Map<NodeId, Runnable> closers = new TreeMap<>();
  private BiConsumer<SimNode, BackendSwitchStep> listener = (_, _) -> {};

  SwitchSupport(SimCluster cluster) {
    this.cluster = cluster;
  }

  /** Returns the backends that the machines can run. */
  public abstract BackendCatalog catalog();

  abstract ProcessChecker newChecker(SimNode node, PerProcess process);

  /** The support for one process, whose calls to a remote log block in virtual time. */
  final class PerProcess implements RemoteLogPlugin.BlockingContext {
    final BlockingActorHost host;
    final SimRandom random;
    private final SimNode node;
    private final CrashSwitch crashSwitch;

    private PerProcess(SimNode node, SimNode.ProcessContext context) {
      this.node = node;
      crashSwitch = context.crashSwitch();
      host = new BlockingActorHost(context.host());
      random = context.random().child("switch");
    }

    BackendCatalog catalog() {
      return SwitchSupport.this.catalog();
    }

    void onStep(BackendSwitchStep step) {
      listener.accept(node, step);
    }

    @Override
    public ObjectStore openStore() {
      onStep(BackendSwitchStep.STORE_OPENED);
      return Objects.requireNonNull(cluster.objectStore())
          .open(node.machine(), crashSwitch, random);
    }

    @Override
    public void await(CompletableFuture<?> future, Duration timeout) {
      host.await(future, nanoTime() + timeout.toNanos());
    }

    @Override
    public long nanoTime() {
      return node.clock().now().monotonicNanos();
    }

    private void close() {
      crashSwitch.kill();
      host.close();
    }
  }

  /** Registers a new process, and releases the threads of the previous one on its machine. */
  SimReplicaEnvironment newEnvironment(SimNode node, SimNode.ProcessContext context) {
    var process = new PerProcess(node, context);
    Runnable previous = closers.put(node.machine(), process::close);
    if (previous != null) {
      previous.run();
    }
    return new SimReplicaEnvironment(cluster, node, context, newChecker(node, process), process);
  }

  /** Sets the listener that is called synchronously when a replica reaches a step of a switch. */
  public void setListener(BiConsumer<SimNode, BackendSwitchStep> other) {
    listener = other;
  }

  /** Reports that a switch has reached a step on the given machine. */
  public void onStep(SimNode node, BackendSwitchStep step) {
    listener.accept(node, step);
  }

  @Override
  public void close() {
    closers.values().forEach(Runnable::run);
  }
}
