// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.contract;

import static io.quorate.sim.contract.ContractTestStateMachine.bytes;
import static io.quorate.sim.contract.ContractTestStateMachine.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.Lead;
import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.api.Role;
import io.quorate.api.RoleChange;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.ContractTestStateMachine;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Scanner;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests leader-only tasks and role listeners. */
@Timeout(120)
@Tag("full")
class LeaderTaskTest {

  @TempDir private Path tempDir;

  @AutoClose private LocalCluster cluster;
  private final Map<NodeId, List<RoleChange>> roles = new TreeMap<>();
  private final List<Lead> leads = new CopyOnWriteArrayList<>();
  private volatile List<Long> reports = List.of();

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "s3", "paxos"})
  void onlyCurrentLeaderTaskCanWrite(String backend) throws IOException {
    cluster = new LocalCluster(tempDir, backend, 3).withStarter(this::start).startAll();
    long first = awaitReportAfter(-1);

    transferLeadership(Optional.empty());
    long second = awaitReportAfter(first);

    NodeId crashed = awaitLeader();
    cluster.kill(crashed.value());
    roles.remove(crashed);
    long third = awaitReportAfter(second);
    cluster.start(crashed.value());

    transferLeadership(Optional.of(crashed));
    awaitReportAfter(third);

    // An old leader cannot write after a new one has.
    assertThat(reports).isSorted();
    assertThat(leads).map(Lead::epoch).doesNotHaveDuplicates();
    Await.until(
        () -> leads.stream().filter(lead -> !lead.isOver()).count() == 1,
        () -> "expected exactly one active leadership");
    for (Lead lead : leads) {
      boolean wasOver = lead.isOver();
      boolean failed = failed(lead.submit(bytes("note " + lead.epoch())));
      assertThat(failed).as("submit failed in epoch %s", lead.epoch()).isIn(wasOver, lead.isOver());
    }
    Await.until(
        () -> {
          if (!awaitLeader().equals(crashed)) { // A slow machine may trigger another election.
            transferLeadership(Optional.of(crashed));
          }
          return roles.keySet().stream().allMatch(node -> knowsLeader(node, crashed));
        },
        () -> "not all listeners were notified that " + crashed + " is the leader: " + roles);
    roles.forEach((node, notifications) ->
        assertThat(notifications.stream().map(RoleChange::epoch).toList())
            .as("epochs reported to %s", node)
            .isSorted());
  }

  private boolean knowsLeader(NodeId node, NodeId leader) {
    List<RoleChange> notifications = roles.get(node);
    if (notifications.isEmpty()) {
      return false;
    }
    RoleChange last = notifications.getLast();
    return last.leader().equals(Optional.of(leader))
        && last.role() == (node.equals(leader) ? Role.LEADER : Role.FOLLOWER);
  }

  @Test
  void failingOrBlockingCallbackDoesNotAffectOthers() throws Exception {
    CountDownLatch runs = new CountDownLatch(3);
    CountDownLatch blocked = new CountDownLatch(2);
    CountDownLatch interrupted = new CountDownLatch(2);
    CountDownLatch notifications = new CountDownLatch(1);
    cluster = new LocalCluster(tempDir, "raft", 1);
    QuorateNode node =
        QuorateNode.builder(cluster.config("n1"), new ContractTestStateMachine())
            .onRole(change -> sleepUntilInterrupted(blocked, interrupted))
            .onRole(change -> {
              if (change.role() == Role.LEADER) {
                notifications.countDown();
              }
              throw new IllegalStateException("injected listener failure");
            })
            .whileLeading(lead -> {
              lead.every(
                  Duration.ofMillis(1),
                  () -> {
                    runs.countDown();
                    Thread.currentThread().interrupt();
                    throw new IOException("injected periodic task failure");
                  });
              throw new IOException("injected leader task failure");
            })
            .whileLeading(lead -> sleepUntilInterrupted(blocked, interrupted))
            .start();
    blocked.await();
    runs.await();
    notifications.await();
    assertThat(interrupted.getCount()).isEqualTo(2);
    node.close();
    interrupted.await();
  }

  private static void sleepUntilInterrupted(CountDownLatch blocked, CountDownLatch interrupted) {
    blocked.countDown();
    try {
      Thread.sleep(Duration.ofDays(1));
    } catch (InterruptedException e) {
      interrupted.countDown();
    }
  }

  /**
   * Transfers leadership. Retries because the followers may not be connected yet, or another
   * replica may win the election on a busy machine.
   */
  private void transferLeadership(Optional<NodeId> target) {
    Await.until(
        () ->
            !failed(cluster.node(awaitLeader().value()).transferLeadership(target))
                && (target.isEmpty() || awaitLeader().equals(target.get())),
        () -> "could not transfer leadership to " + target);
  }

  private static boolean failed(CompletableFuture<?> future) {
    return future.handle((receipt, failure) -> failure != null).join();
  }

  private QuorateNode start(QuorateConfig config) {
    NodeId id = config.node();
    List<RoleChange> notifications = new CopyOnWriteArrayList<>();
    roles.put(id, notifications);
    return QuorateNode.builder(config, new ContractTestStateMachine())
        .onRole(notifications::add)
        .whileLeading(lead -> {
          leads.add(lead);
          byte[] report = bytes("note " + lead.epoch());
          lead.every(Duration.ofMillis(5), () -> lead.submit(report).join());
        })
        .start();
  }

  private NodeId awaitLeader() {
    List<NodeId> leaders = new ArrayList<>();
    Await.until(
        () -> {
          leaders.clear();
          roles.forEach((node, notifications) -> {
            if (!notifications.isEmpty() && notifications.getLast().role() == Role.LEADER) {
              leaders.add(node);
            }
          });
          return leaders.size() == 1;
        },
        () -> "expected one leader, found " + leaders);
    return leaders.getFirst();
  }

  private long awaitReportAfter(long epoch) {
    Await.until(
        () -> {
          readReports();
          return !reports.isEmpty() && reports.getLast() > epoch;
        },
        () -> "no report after epoch " + epoch + ": " + reports + ", " + roles);
    return reports.getLast();
  }

  /**
   * Refreshes {@link #reports}. Keeps the previous value if the read fails during a leader change.
   */
  private void readReports() {
    cluster
        .node(awaitLeader().value())
        .log()
        .read(bytes("diary"), ReadConsistency.LINEARIZABLE)
        .handle((words, failure) ->
            failure == null
                ? reports = new Scanner(text(words)).tokens().map(Long::valueOf).toList()
                : null)
        .join();
  }
}
