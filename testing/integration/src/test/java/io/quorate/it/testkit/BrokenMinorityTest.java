// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.testkit;

import static io.quorate.core.verify.StateComparator.Outcome.OVERDUE;
import static io.quorate.core.verify.StateComparator.Outcome.PENDING;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.api.error.EventsGone;
import io.quorate.api.watch.Watch;
import io.quorate.core.client.ClientOptions;
import io.quorate.core.client.GatewayDirectory;
import io.quorate.core.client.LogClient;
import io.quorate.core.events.EventRetentionConfig;
import io.quorate.core.port.Gateway;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.runtime.ProcessResources;
import io.quorate.core.runtime.SystemClock;
import io.quorate.core.runtime.ThreadHost;
import io.quorate.core.verify.ResultHashHistory;
import io.quorate.core.verify.StateComparator;
import io.quorate.core.verify.StateHash;
import io.quorate.core.verify.StateHasher;
import io.quorate.node.replica.ReadinessCheck;
import io.quorate.sim.Backends;
import io.quorate.sim.cluster.SimMachines;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.local.Proxies;
import io.quorate.sim.scenario.Scenario;
import io.quorate.sim.workload.SimKvStateMachine;
import java.lang.reflect.InvocationHandler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Scenarios in which one replica stays broken, and clients must use the others. */
public class BrokenMinorityTest {
  private static final Duration SOON = Duration.ofSeconds(20);

  @ParameterizedTest
  @CsvSource({
    "raft, fill-disk",
    "vsr, fill-disk",
    "paxos, fill-disk",
    "raft, stall-disk",
    "vsr, stall-disk",
    "raft, mute",
    "vsr, mute",
    "paxos, mute",
    "raft, deafen",
    "vsr, deafen",
    "paxos, deafen",
    "s3, store-cut",
    "s3, store-cut deafen"
  })
  void brokenFollowerIsUnreadyAndLosesItsWatch(String backend, String faults)
      throws InterruptedException {
    Scenario s = Scenario.of(Backends.simulated(backend)).nodes(3).startCold();
    var _ = new SimMachines(List.of(s.cluster()));
    s.puts(1, 1, 0);
    SimNode broken = s.follower(1);
    Watch watch = clientOn(s, broken).watch(s.cluster().oracle().lastIndex() + 1);
    assertThat(countEvents(s, watch, Duration.ofSeconds(3))).isZero(); // The group falls asleep.

    for (String fault : faults.split(" ")) {
      s.happens(fault + " " + broken.id() + " for 25s");
    }
    // The follower misses entries and an election, so it needs its disk and its links to catch up.
    s.happens("isolate " + broken.id() + " for 2s");
    s.puts(1, 5, 10_000);
    s.leader().order(new AdminCommand.TransferLeadership(s.follower(2).id()));
    s.run(Duration.ofSeconds(3));
    s.puts(1, 5, 0);

    assertThat(countEvents(s, watch, SOON)).as("events").isEqualTo(10);
    assertThat(s.cluster().nodes()).filteredOn(node -> !isReady(node)).containsExactly(broken);
    s.heal();
    s.until(() -> isReady(broken), SOON, "the follower is ready again");
    s.check();
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos"})
  void groupWithFullDisksStaysReadyForDeletes(String backend) {
    Scenario s = Scenario.of(Backends.simulated(backend)).nodes(3).start();
    s.puts(1, 1, 0);
    s.happens("fill-disk n1+n2+n3");
    for (int i = 0; i < 10; i++) {
      s.client(1).put(1, i);
      s.run(Duration.ofSeconds(1));
      assertThat(s.cluster().nodes()).allMatch(BrokenMinorityTest::isReady);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"vsr", "paxos"})
  @Tag("full")
  void followerWithHungDiskStopsFetchingEntries(String backend) {
    Scenario s = Scenario.of(Backends.simulated(backend)).nodes(3).start();
    s.puts(1, 1, 0);
    SimNode broken = s.follower(1);
    s.stallDisk(broken, Duration.ofSeconds(10));
    s.puts(1, 80, 1_000_000);
    s.run(Duration.ofSeconds(6));
    var status = requireNonNull(broken.status());
    assertThat(status.lastSlot() - status.durableSlot()).as("megabytes in memory").isLessThan(75);
    assertThat(isReady(broken)).isFalse();
    s.untilEqual();
  }

  @Test
  @Tag("full")
  public void s3FollowerWaitsForSpaceToStoreASnapshot() {
    downloadASnapshotToAFullDisk(/* bucketHeartbeats= */ false);
  }

  @Test
  @Tag("full")
  public void heartbeatsInTheBucketDoNotKeepABlockedS3FollowerReady() {
    downloadASnapshotToAFullDisk(/* bucketHeartbeats= */ true);
  }

  private static void downloadASnapshotToAFullDisk(boolean bucketHeartbeats) {
    Scenario s = Scenario.of(Backends.simulated("s3")).nodes(3).start();
    s.puts(1, 1, 0);
    SimNode broken = s.follower(1);
    s.crash(broken);
    for (int i = 0; i < 3; i++) {
      s.puts(1, 5, 0);
      s.happens("snapshot leader");
      s.run(Duration.ofSeconds(2));
    }
    if (bucketHeartbeats) { // Only a new leader looks for members that cannot reach it.
      SimNode leader = s.leader();
      s.crash(leader);
      s.restart(leader);
      s.puts(1, 1, 0);
    }
    s.happens("deafen " + broken.id());
    s.happens("fill-disk " + broken.id());
    s.restart(broken);
    s.run(Duration.ofSeconds(10));

    assertThat(isReady(broken)).as("ready while it cannot catch up").isFalse();
    s.run(Duration.ofSeconds(60));
    s.heal();
    s.until(() -> isReady(broken), SOON, "the follower is ready again");
    s.untilEqual();
    s.check();
  }

  @Test
  public void readsWithAShortTimeoutLeaveAHungReplica() {
    Scenario s = Scenario.of(Backends.simulated("raft")).nodes(3).start();
    LogClient client = clientOn(s, s.follower(1));
    s.pause(s.follower(1));
    for (ReadConsistency mode : List.of(ReadConsistency.LINEARIZABLE, ReadConsistency.local(0))) {
      List<CompletableFuture<byte[]>> reads = new ArrayList<>();
      for (int i = 0; i < 6; i++) {
        reads.add(client.read(SimKvStateMachine.queryOf(1), mode, Duration.ofMillis(500)));
        s.run(Duration.ofSeconds(1));
      }
      assertThat(reads.getLast()).as("the last read").isCompleted();
    }
  }

  @Test
  public void outdatedHintDoesNotKeepAClientFromTheOtherReplicas() {
    List<NodeId> nodes = Stream.of("n1", "n2", "n3", "n4").map(NodeId::of).toList();
    // Only n4 serves. n3 still names n1 as the leader, and the others know of none.
    var replicas =
        new GatewayDirectory() {
          @Override
          public List<NodeId> nodes() {
            return nodes;
          }

          @Override
          public Gateway gateway(NodeId node) {
            return switch (node.value()) {
              case "n3" -> answeringReads(Refusal.notLeader(nodes.getFirst()));
              case "n4" -> answeringReads(null);
              default -> answeringReads(Refusal.notLeader(null));
            };
          }

          @Override
          public void close() {}
        };
    var clock = new SystemClock();
    try (LogClient client =
        LogClient.start(
            replicas,
            clock,
            new ThreadHost(ProcessResources.SHARED, clock),
            ClientOptions.DEFAULT,
            new Random(1))) {
      assertThat(client.read(new byte[0], ReadConsistency.LINEARIZABLE))
          .as("the read behind the hint")
          .succeedsWithin(SOON);
    }
  }

  @Test
  public void watchAfterEventsGoneDoesNotWaitForSilentReplicas() throws InterruptedException {
    Scenario s = Scenario.of(Backends.simulated("raft")).nodes(7).startCold();
    s.cluster().settings().retainEvents(new EventRetentionConfig(2, 1 << 20, Duration.ZERO, true));
    s.puts(1, 5, 0);
    s.happens("pause n5+n6+n7 for 60s");
    s.run(Duration.ofSeconds(3));
    LogClient client = clientOn(s, s.cluster().nodes().getFirst());
    EventsGone gone =
        catchThrowableOfType(EventsGone.class, () -> countEvents(s, client.watch(1), SOON));

    assertThat(countEvents(s, client.watch(gone.firstIndex()), Duration.ofSeconds(1)))
        .as("the retained events")
        .isEqualTo(2);
  }

  private static Gateway answeringReads(@Nullable Refusal refusal) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          if (method.getName().equals("read") && arguments[2] instanceof Gateway.ReplySink sink) {
            if (refusal == null) {
              sink.done((long) arguments[3], 1, 1, new byte[0]);
            } else {
              sink.refused((long) arguments[3], refusal);
            }
          }
          return method.isDefault()
              ? InvocationHandler.invokeDefault(proxy, method, arguments)
              : null;
        };
    return Proxies.of(Gateway.class, handler);
  }

  @Test
  public void peerThatKeepsReconnectingDoesNotProlongAStateComparison() {
    var hasher = new StateHasher(new ResultHashHistory(), StateHash.NONE, failure -> {});
    hasher.start(() -> {}, () -> false);
    var comparator = new StateComparator(hasher, (to, message) -> {});
    NodeId peer = NodeId.of("n2");
    List<StateComparator.Outcome> outcomes = new ArrayList<>();

    for (long seconds : new long[] {0, 59, 60}) {
      comparator.onConnected(peer);
      outcomes.add(comparator.compare(peer, Duration.ofSeconds(seconds).toNanos()));
    }

    assertThat(outcomes).as("the outcomes").containsExactly(PENDING, PENDING, OVERDUE);
  }

  @Test
  public void readThatHasTimedOutOftenIsRetriedSoonAfterTheGroupReturns() {
    Scenario s = Scenario.of(Backends.simulated("s3")).nodes(3).start();
    LogClient client = s.cluster().client("c9", ClientOptions.DEFAULT);
    s.cluster().members().forEach(id -> s.cluster().network().link("c9", id.value()).cut());
    var read =
        client.read(
            SimKvStateMachine.queryOf(1), ReadConsistency.LINEARIZABLE, Duration.ofMinutes(5));
    s.run(Duration.ofSeconds(65));

    s.heal();

    s.until(read::isDone, Duration.ofSeconds(12), "the read is retried");
    assertThat(read).isCompleted();
  }

  @Test
  public void readPassesSeveralHungReplicas() {
    Scenario s = Scenario.of(Backends.simulated("s3")).nodes(5).start();
    List<NodeId> known = new ArrayList<>(s.cluster().members());
    known.remove(s.leader().id());
    known.forEach(id -> s.pause(s.cluster().node(id)));
    known.add(s.leader().id());

    var read =
        s.cluster()
            .client("reader", ClientOptions.DEFAULT, known)
            .read(SimKvStateMachine.queryOf(1), ReadConsistency.LINEARIZABLE);

    s.until(read::isDone, SOON, "the read reaches the leader");
    assertThat(read).isCompleted();
  }

  @Test
  public void readOutlastsAnElectionBesideAHungReplica() {
    Scenario s = Scenario.of(Backends.simulated("raft")).nodes(3).start();
    SimNode hung = s.leader();
    s.happens("isolate " + s.follower(1).id() + " for 15s");
    s.pause(hung);

    var read = clientOn(s, hung).read(SimKvStateMachine.queryOf(1), ReadConsistency.LINEARIZABLE);

    s.until(read::isDone, SOON, "the read reaches the leader");
    assertThat(read).isCompleted();
  }

  private static LogClient clientOn(Scenario s, SimNode first) {
    List<NodeId> known = new ArrayList<>(s.cluster().members());
    known.remove(first.id());
    known.addFirst(first.id());
    return s.cluster().client("reader", ClientOptions.DEFAULT, known);
  }

  /** Runs the readiness check of a replica that has caught up once. */
  private static boolean isReady(SimNode node) {
    return new ReadinessCheck(CompletableFuture::completedFuture)
        .isReady(requireNonNull(node.report()));
  }

  private static int countEvents(Scenario s, Watch watch, Duration time)
      throws InterruptedException {
    int count = 0;
    for (long millis = 0; millis < time.toMillis(); millis += 50) {
      s.run(Duration.ofMillis(50));
      while (watch.next(Duration.ZERO) != null) {
        count++;
      }
    }
    return count;
  }
}
