// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.error.Closed;
import io.quorate.api.watch.Event;
import io.quorate.api.watch.Watch;
import io.quorate.core.client.ClientOptions;
import io.quorate.core.client.LogClient;
import io.quorate.core.log.CommandKind;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.port.SubmitRequest;
import io.quorate.core.protocol.Refusal;
import io.quorate.sim.Backends;
import io.quorate.sim.cluster.ClusterOptions;
import io.quorate.sim.cluster.SimClients;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.contract.ContractTestStateMachine;
import io.quorate.sim.trace.TraceLog;
import io.quorate.sim.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Deletes a simulated group, and creates it again at the same addresses under a running watch. */
public class RecreatedGroupTest {
  private final World world = new World(1, 1_000_000, new TraceLog(false));
  private SimCluster group = newGroup();
  private final LogClient watcher =
      SimClients.following(() -> group, "watcher", ClientOptions.DEFAULT);
  private Watch watch = watcher.watch(1);
  private final List<String> seen = new ArrayList<>();

  @Test
  public void watchFailsInsteadOfMixingHistories() throws InterruptedException {
    publish("a", "b");
    recreate();
    publish("x", "y", "z");

    assertThat(world.failure()).isNull();
    assertThat(seen).as("events of both groups").containsExactly("a", "b", "closed");
  }

  /** A snapshot between the command and the id would lose the command's events. */
  @Test
  public void groupGetsItsIdBeforeItsFirstCommand() {
    world.runUntil(() -> group.leader() != null, 10_000_000_000L);
    var index = new CompletableFuture<Long>();
    byte[] command = ContractTestStateMachine.bytes("publish a");
    group
        .leader()
        .ask(gateway -> {
          gateway.submit(SubmitRequest.of(CommandKind.PLAIN, command), indexTo(index), 0);
          gateway.flush();
        });
    world.runUntil(index::isDone, world.now() + 10_000_000_000L);

    assertThat(index)
        .as("the index after the id, the directories and the state machine's name")
        .isCompletedWithValue(4L);
  }

  private static ReplySink indexTo(CompletableFuture<Long> future) {
    return new ReplySink() {
      @Override
      public void done(long tag, long index, long epoch, byte[] result) {
        future.complete(index);
      }

      @Override
      public void refused(long tag, Refusal refusal) {
        future.completeExceptionally(new AssertionError(refusal));
      }
    };
  }

  @Test
  void callsFailUntilTheApplicationConnectsAgain() throws InterruptedException {
    publish("a");
    recreate();

    var waiting = watcher.submitIdempotent(ContractTestStateMachine.bytes("publish w"));
    publish("x");

    assertThat(waiting).isCompletedExceptionally();
    assertThat(waiting.exceptionNow()).hasMessageContaining("unrelated group");
    assertThat(watcher.submit(new byte[1]).exceptionNow()).isInstanceOf(Closed.class);
    seen.clear();
    watch = SimClients.following(() -> group, "again", ClientOptions.DEFAULT).watch(1);
    publish("y");
    assertThat(seen).containsExactly("x", "y");
  }

  @Test
  public void watchThatStartedWhileTheGroupWasDownDoesNotMixHistories()
      throws InterruptedException {
    world.runUntil(10_000_000);
    group.nodes().forEach(SimNode::crash);
    world.runUntil(70_000_000_000L);
    group.start();
    world.runUntil(75_000_000_000L);

    watchFailsInsteadOfMixingHistories();
  }

  private void recreate() {
    group.nodes().forEach(SimNode::crash);
    group = newGroup();
  }

  private SimCluster newGroup() {
    var created =
        new SimCluster(
            world,
            ClusterOptions.calm(3),
            Backends.simulated("raft"),
            node -> new ContractTestStateMachine());
    created.start();
    return created;
  }

  private void publish(String... words) throws InterruptedException {
    LogClient writer = group.client("writer-" + words[0], ClientOptions.DEFAULT);
    for (String word : words) {
      var _ = writer.submit(ContractTestStateMachine.bytes("publish " + word));
    }
    for (int i = 0; i < 200; i++) {
      world.runUntil(world.now() + 50_000_000);
      try {
        Event event = watch.next(Duration.ZERO);
        if (event != null) {
          seen.add(ContractTestStateMachine.text(event.payload()));
        }
      } catch (Closed closed) {
        if (!seen.contains("closed")) {
          seen.add("closed");
        }
      }
    }
  }
}
