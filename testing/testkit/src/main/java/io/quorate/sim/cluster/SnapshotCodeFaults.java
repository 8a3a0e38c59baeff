// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.api.NodeId;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.apply.ApplyOptions;
import io.quorate.core.port.Actor;
import io.quorate.core.port.ActorHost;
import io.quorate.core.port.LogStore.NoSpace;
import io.quorate.core.port.ReplicaReport;
import io.quorate.sim.trace.TraceKind;
import io.quorate.sim.world.Participant;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.World;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Makes the snapshot code of all replicas misbehave at random: it throws, hangs, hides errors,
 * reads too little, and interrupts its thread. The format of the snapshots stays the same.
 */
public final class SnapshotCodeFaults implements Participant {
  private static final Duration APPLY_TIMEOUT = Duration.ofMillis(500);

  /** More than a block of a snapshot, so that the write reaches the disk. */
  private static final int PADDING_BYTES = 70_000;

  private enum WriteFault {
    THROWS,
    HIDES_FULL_DISK,
    HIDES_CLOSED_STREAM,
    HANGS
  }

  private final World world;
  private final SimRandom random;
  private final Map<NodeId, FaultyApplication> latest = new TreeMap<>();
  private final List<BlockingActorHost> hosts = new ArrayList<>();
  private boolean stopped;

  /** Injects the faults into every process that starts from now on. */
  public SnapshotCodeFaults(SimCluster cluster) {
    world = cluster.world();
    random = world.random("snapshot-code");
    cluster.settings().decorateApplications(this::decorate);
    // The reason must refer to the page about state machines, because the disk is not at fault.
    cluster
        .settings()
        .tolerateHalts((node, reason) -> reason.matches(".*bytes unread.*your-state-machine.md.*"));
  }

  @Override
  public void stop() {
    stopped = true;
  }

  @Override
  public void close() {
    hosts.forEach(BlockingActorHost::close);
  }

  private PerNodeSettings.Application decorate(SimNode node, PerNodeSettings.Application plain) {
    // A backend switch keeps the state machine, so it must also keep the host that it blocks in.
    FaultyApplication process = latest.get(node.machine());
    if (process == null || !process.plainHost.equals(plain.host())) {
      process = new FaultyApplication(node, plain.machine(), plain.host());
      latest.put(node.machine(), process);
      hosts.add(process.blockingHost);
    }
    ApplyOptions options = plain.options();
    return new PerNodeSettings.Application(
        process,
        process,
        new ApplyOptions(
            options.autoUpgrade(), options.verifyResults(), APPLY_TIMEOUT, options.skipped()));
  }

  private boolean strikes(double probability) {
    return !stopped && random.chance(probability);
  }

  /** Fails the run if an earlier call has left an interrupt, and sometimes leaves one. */
  private void passInterrupt() {
    if (Thread.interrupted()) {
      world.fail("an interrupt of the state machine has reached its next call");
    } else if (strikes(0.05)) {
      Thread.currentThread().interrupt();
    }
  }

  /** The state machine of one process, and a host on which its snapshot writer can block. */
  private final class FaultyApplication extends ObservedStateMachine implements ActorHost {
    private final SimNode node;
    private final ActorHost plainHost;
    private final BlockingActorHost blockingHost;

    FaultyApplication(SimNode node, StateMachine machine, ActorHost host) {
      super(machine, index -> passInterrupt(), SnapshotCodeFaults.this::passInterrupt);
      this.node = node;
      this.plainHost = host;
      this.blockingHost = new BlockingActorHost(host);
    }

    @Override
    public Handle host(String name, Actor actor, FailureHandler onFailure) {
      return (name.endsWith("-snapshot") ? blockingHost : plainHost).host(name, actor, onFailure);
    }

    @Override
    public Runnable schedule(long delayNanos, Runnable task) {
      return plainHost.schedule(delayNanos, task);
    }

    @Override
    public SnapshotSource capture() {
      passInterrupt();
      return new View(super.capture());
    }

    @Override
    public void restore(InputStream in, int version) throws IOException {
      passInterrupt();
      if (strikes(0.1)) {
        trace("reads nothing");
        return;
      }
      // This is correct for a file.
      ByteArrayOutputStream state = new ByteArrayOutputStream();
      while (in.available() > 0) {
        byte[] part = new byte[random.coin() ? in.available() : 1];
        var _ = in.read(part);
        state.writeBytes(part);
      }
      in.close();
      super.restore(new ByteArrayInputStream(state.toByteArray()), version);
    }

    private void trace(String fault) {
      world.coverage().hit("snapshot code." + fault);
      world.trace(TraceKind.FAULT, node.machine().value(), "snapshot code " + fault, 0);
    }

    private void hang() {
      trace("hangs");
      int run = node.runNumber();
      int generation = node.generation();
      CompletableFuture<Boolean> end = new CompletableFuture<>();
      long timeoutNanos = APPLY_TIMEOUT.toNanos();
      world.after(
          random.between(timeoutNanos * 3 / 2, timeoutNanos * 4),
          () -> {
            // A restart or a backend switch abandons the snapshot, and later ones can succeed.
            boolean abandoned = node.runNumber() != run || node.generation() != generation;
            ReplicaReport report = abandoned ? null : node.report();
            if (report != null && report.healthy()) {
              world.fail(node.id() + " is healthy although its snapshot hangs");
            }
            end.complete(true);
          });
      blockingHost.await(end, Long.MAX_VALUE);
    }

    private final class View implements SnapshotSource {
      private final SnapshotSource source;

      /** The number of snapshots that the disk had received when the write failed, or -1. */
      private long savedAtFailure = -1;

      View(SnapshotSource source) {
        this.source = source;
      }

      @Override
      public void writeTo(OutputStream out) throws IOException {
        source.writeTo(out);
        if (!blockingHost.mayBlock() || !strikes(0.15)) {
          return;
        }
        WriteFault fault = random.pick(List.of(WriteFault.values()));
        savedAtFailure = fault == WriteFault.HANGS ? -1 : node.disk().snapshotsAdded();
        switch (fault) {
          case THROWS -> {
            trace("throws");
            throw new IOException("simulated: the snapshot code failed");
          }
          case HIDES_FULL_DISK -> {
            trace("hides a full disk");
            node.disk().setSnapshotWritesFail(true);
            writeQuietly(out);
            node.disk().setSnapshotWritesFail(false);
          }
          case HIDES_CLOSED_STREAM -> {
            trace("hides a closed stream");
            out.close();
            writeQuietly(out);
          }
          case HANGS -> hang();
        }
      }

      private static void writeQuietly(OutputStream out) {
        try {
          out.write(new byte[PADDING_BYTES]);
        } catch (IOException | NoSpace hidden) {
          // A PrintWriter also hides the errors of its stream.
        }
      }

      @Override
      public void writeForComparison(OutputStream out) throws IOException {
        source.writeForComparison(out);
      }

      @Override
      public void close() {
        source.close();
        if (savedAtFailure >= 0 && node.disk().snapshotsAdded() > savedAtFailure) {
          world.fail(node.id() + " saved a snapshot although a write had failed");
        }
      }
    }
  }
}
