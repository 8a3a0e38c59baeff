// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.ReplicatedLog;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.client.ClientOptions;
import io.quorate.sim.cluster.ClusterOptions;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.fake.FixedLeaderBackend;
import io.quorate.sim.fake.FixedLeaderBackend.InjectedBug;
import io.quorate.sim.trace.TraceLog;
import io.quorate.sim.world.World;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Tests which kinds of divergence between replicas the runtime detects, independently of the
 * protocol.
 */
final class DivergenceTest {
  // Each command uses one log entry, so this many commands trigger two digest checks.
  private static final int COMMANDS = 600;

  /** The output through which a state machine exposes its state. */
  private enum StateVisibility {
    RESULTS,
    DIGEST,
    NOTHING
  }

  /** A counter that can be configured to count one command twice, so that it diverges. */
  private static final class CounterMachine implements StateMachine {
    private final long countTwice;
    private final StateVisibility visibility;
    private final int version;
    private long value;

    CounterMachine(long countTwice, StateVisibility visibility, int version) {
      this.countTwice = countTwice;
      this.visibility = visibility;
      this.version = version;
    }

    @Override
    public int version() {
      return version;
    }

    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      value += context.index() == countTwice ? 2 : 1;
      return visibility == StateVisibility.RESULTS ? state() : new byte[0];
    }

    @Override
    public byte[] query(byte[] query) {
      return state();
    }

    @Override
    public byte @Nullable [] digest() {
      return visibility == StateVisibility.DIGEST ? state() : null;
    }

    @Override
    public SnapshotSource capture() {
      long captured = value;
      return out -> new DataOutputStream(out).writeLong(captured);
    }

    @Override
    public void restore(InputStream in, int writtenBy) throws IOException {
      value = new DataInputStream(in).readLong();
    }

    private byte[] state() {
      return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
    }
  }

  private interface MachineFactory {
    StateMachine of(NodeId node);
  }

  /** Runs the commands and returns the finished simulation. */
  private static World run(MachineFactory machines) {
    World world = new World(1, 20_000_000, new TraceLog(false));
    SimCluster cluster =
        new SimCluster(
            world,
            ClusterOptions.calm(3),
            SimBackend.of("toy", random -> new FixedLeaderBackend(InjectedBug.NONE)),
            machines::of);
    cluster.start();
    try (ReplicatedLog client = cluster.client("c1", ClientOptions.DEFAULT)) {
      for (int i = 0; i < COMMANDS && world.failure() == null; i++) {
        CompletableFuture<?> done = client.submitIdempotent(new byte[] {1});
        world.runUntil(
            () -> done.isDone() || world.failure() != null, world.now() + 60_000_000_000L);
      }
      world.runUntil(world.now() + 2_000_000_000L);
    }
    return world;
  }

  /** Returns a state machine that counts command 300 twice on n2. */
  private static StateMachine count(NodeId node, StateVisibility visibility, int versionOfN2) {
    boolean differs = node.value().equals("n2");
    return new CounterMachine(differs ? 300 : 0, visibility, differs ? versionOfN2 : 1);
  }

  @Test
  void replicasThatAgreeKeepRunning() {
    assertThat(run(node -> new CounterMachine(0, StateVisibility.DIGEST, 1)).failure()).isNull();
  }

  @Test
  void aDifferentResultHaltsTheReplicaAndNamesTheCommand() {
    assertThat(run(node -> count(node, StateVisibility.RESULTS, 1)).failure())
        .startsWith("n2 halted")
        .contains("the result of command 300 differs from the value computed by n1 and n3");
  }

  @Test
  void resultsOfAnotherVersionAreComparedToo() {
    assertThat(run(node -> count(node, StateVisibility.RESULTS, 2)).failure())
        .startsWith("n2 halted")
        .contains("the result of command 300 differs");
  }

  @Test
  void aDifferentDigestHaltsTheReplica() {
    assertThat(run(node -> count(node, StateVisibility.DIGEST, 1)).failure())
        .startsWith("n2 halted")
        .contains("the state digest after command");
  }

  @Test
  void unobservableDivergenceIsNotDetected() {
    assertThat(run(node -> count(node, StateVisibility.NOTHING, 1)).failure()).isNull();
  }

  @Test // A new version may compute its digest differently.
  void digestsOfAnotherVersionAreNotCompared() {
    assertThat(run(node -> count(node, StateVisibility.DIGEST, 2)).failure()).isNull();
  }
}
