// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol.viewchange;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.check.InvariantViolation;
import io.quorate.vsr.message.LogSummary;
import io.quorate.vsr.message.VsrMessage.DoViewChange;
import io.quorate.vsr.protocol.group.Quorums;
import io.quorate.vsr.protocol.viewchange.LogSelector.Selected;
import io.quorate.vsr.protocol.viewchange.LogSelector.Undecided;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests log selection (VRR §4.2 step 3) with examples, and exhaustively for small histories. */
final class LogSelectorTest {
  private static final Quorums THREE = Quorums.of(3, 0, 0);
  private static final long VIEW = 9;

  private static LogSummary log(long base, long... views) {
    List<LogSummary.Run> runs = new ArrayList<>();
    for (int i = 0; i < views.length; i++) {
      if (i == 0 || views[i - 1] != views[i]) {
        runs.add(new LogSummary.Run(base + 1 + i, views[i]));
      }
    }
    return new LogSummary(base, 0, runs, base + views.length, null);
  }

  private static DoViewChange doViewChange(long lastNormalView, long commit, LogSummary log) {
    return new DoViewChange(VIEW, lastNormalView, commit, log, log.op(), List.of(), List.of());
  }

  private static DoViewChange withFaultyOps(DoViewChange original, Long... ops) {
    return new DoViewChange(
        VIEW,
        original.lastNormalView(),
        original.commit(),
        original.log(),
        original.bodies(),
        List.of(ops),
        List.of());
  }

  private static DoViewChange bodies(DoViewChange original, long bodies) {
    return new DoViewChange(
        VIEW,
        original.lastNormalView(),
        original.commit(),
        original.log(),
        bodies,
        List.of(),
        List.of());
  }

  @Test // The log with the highest last normal view wins, even if it is shorter.
  void prefersLaterViewToLongerLog() {
    DoViewChange longer = doViewChange(1, 0, log(0, 1, 1, 1, 1, 1));
    DoViewChange later = doViewChange(2, 1, log(0, 1, 2));
    assertThat(LogSelector.choose(List.of(longer, later), THREE))
        .isEqualTo(new Selected(log(0, 1, 2), 1));
  }

  @Test
  void prefersLongestLogWithinView() {
    DoViewChange shorter = doViewChange(2, 1, log(0, 1, 2));
    DoViewChange longer = doViewChange(2, 1, log(0, 1, 2, 2, 2));
    assertThat(LogSelector.choose(List.of(shorter, longer), THREE))
        .isEqualTo(new Selected(longer.log(), 1));
  }

  @Test // The highest reported commit-number is used, regardless of its sender's last normal view.
  void selectsHighestCommitNumber() {
    DoViewChange knows = doViewChange(1, 2, log(0, 1, 1));
    DoViewChange later = doViewChange(2, 0, log(0, 1, 1, 2));
    assertThat(LogSelector.choose(List.of(knows, later), THREE))
        .isEqualTo(new Selected(later.log(), 2));
  }

  @Test // An op is truncated if no replica stores it and a quorum reports it as absent.
  void truncatesAfterNackQuorum() {
    DoViewChange names = bodies(doViewChange(2, 1, log(0, 1, 2, 2)), 1);
    DoViewChange without = doViewChange(1, 1, log(0, 1));
    assertThat(LogSelector.choose(List.of(names, without), THREE))
        .isEqualTo(new Selected(log(0, 1), 1));
  }

  @Test
  void corruptOpIsNotNacked() {
    DoViewChange damaged = withFaultyOps(doViewChange(2, 1, log(0, 1, 2)), 2L);
    DoViewChange without = doViewChange(2, 1, log(0, 1));
    assertThat(LogSelector.choose(List.of(damaged, without), THREE)).isEqualTo(new Undecided(2));
    DoViewChange alsoDamaged = withFaultyOps(doViewChange(2, 1, log(0, 1, 2)), 2L);
    assertThat(LogSelector.choose(List.of(damaged, alsoDamaged), THREE))
        .isEqualTo(new Undecided(2));
  }

  // One intact copy is enough to keep an op, regardless of the last normal view of the replica that
  // stores it.
  @Test
  void usesIntactCopyFromEarlierView() {
    DoViewChange damaged = withFaultyOps(doViewChange(3, 1, log(0, 1, 2)), 2L);
    DoViewChange original = doViewChange(2, 1, log(0, 1, 2));
    assertThat(LogSelector.choose(List.of(damaged, original), THREE))
        .isEqualTo(new Selected(log(0, 1, 2), 1));
  }

  @Test // Conflicting logs within one view indicate a safety violation.
  void haltsOnDivergentLogsInSameView() {
    DoViewChange one = doViewChange(2, 0, log(0, 1, 1));
    DoViewChange other = doViewChange(2, 0, log(0, 1, 2));
    assertThatThrownBy(() -> LogSelector.choose(List.of(one, other), THREE))
        .isInstanceOf(InvariantViolation.class)
        .hasMessageContaining("differ");
  }

  // Log selection fails if a committed op is missing, because halting is safer than losing the op.
  @Test
  void haltsIfSelectedLogLacksCommittedOps() {
    DoViewChange knows = doViewChange(1, 3, log(0, 1, 1, 1));
    DoViewChange later = doViewChange(2, 0, log(0, 1, 2));
    assertThatThrownBy(() -> LogSelector.choose(List.of(knows, later), THREE))
        .isInstanceOf(InvariantViolation.class)
        .hasMessageContaining("committed");
  }

  @Test // With a replication quorum of 2 out of 4, three nacks are required.
  void nackQuorumDependsOnReplicationQuorum() {
    Quorums four = Quorums.of(4, 2, 3);
    assertThat(four.nack()).isEqualTo(3);
    DoViewChange names = bodies(doViewChange(2, 1, log(0, 1, 2)), 1);
    DoViewChange without = doViewChange(1, 1, log(0, 1));
    DoViewChange damaged = withFaultyOps(doViewChange(2, 1, log(0, 1, 2)), 2L);
    assertThat(LogSelector.choose(List.of(names, without, damaged), four))
        .isEqualTo(new Undecided(2));
    assertThat(LogSelector.choose(List.of(names, without, without), four))
        .isEqualTo(new Selected(log(0, 1), 1));
  }

  /**
   * Enumerates all histories of three replicas (a, b, c), two views and up to two ops. Primary b
   * replicates ops in view 1, and c starts view 2 with the log of any quorum. Each replica has a
   * prefix of its view's log, and any copy may be corrupt. For every view-change quorum, the
   * selection must keep or wait for each op that a quorum acknowledged in one view.
   */
  @Test
  @Tag("full")
  void neverTruncatesOpAcknowledgedByQuorum() {
    long[] checked = new long[3];
    for (int first = 0; first < 27; first++) {
      int[] opsInView1 = {first % 3, first / 3 % 3, first / 9};
      enumerateHistories(opsInView1, checked);
    }
    assertThat(checked[0]).isGreaterThan(10_000);
    assertThat(checked[1]).isPositive(); // In some histories, no log could be selected yet.
    assertThat(checked[2]).isPositive(); // In some histories, the selected log was truncated.
  }

  /**
   * Enumerates the histories of view 2. Replica c starts the view with a or b as its quorum, and
   * each of a and b either joins the view or stays in view 1.
   */
  private static void enumerateHistories(int[] opsInView1, long[] checked) {
    int committedInView1 = median(opsInView1);
    for (int with = 0; with < 2; with++) {
      int begins = Math.max(opsInView1[2], opsInView1[with]);
      for (int more = 0; more <= 2 - begins; more++) {
        for (int joined = 0; joined < 4; joined++) {
          for (int spread = 0; spread < 9; spread++) {
            ReplicaLog[] copies = new ReplicaLog[3];
            copies[2] = new ReplicaLog(2, begins, more, begins + more);
            for (int r = 0; r < 2; r++) {
              int has = r == 0 ? spread % 3 : spread / 3;
              boolean joins = (joined >> r & 1) == 1;
              int kept = Math.min(opsInView1[r], begins);
              copies[r] =
                  joins
                      ? new ReplicaLog(
                          2, begins, more, Math.max(kept, Math.min(has, begins + more)))
                      : new ReplicaLog(1, opsInView1[r], 0, opsInView1[r]);
            }
            enumerateCorruptions(copies, committedInView1, begins, checked);
          }
        }
      }
    }
  }

  private record ReplicaLog(long lastNormalView, int view1Ops, int view2Ops, int bodies) {
    DoViewChange doViewChange(int damaged) {
      long[] views = new long[view1Ops + view2Ops];
      for (int i = 0; i < views.length; i++) {
        views[i] = i < view1Ops ? 1 : 2;
      }
      List<Long> faulty = new ArrayList<>();
      for (long op = 1; op <= bodies; op++) {
        if ((damaged >> (op - 1) & 1) == 1) {
          faulty.add(op);
        }
      }
      return new DoViewChange(VIEW, lastNormalView, 0, log(0, views), bodies, faulty, List.of());
    }
  }

  private static void enumerateCorruptions(
      ReplicaLog[] copies, int committedInView1, int begins, long[] checked) {
    int[] acknowledged = new int[3];
    for (int r = 0; r < 3; r++) {
      acknowledged[r] = copies[r].lastNormalView == 2 ? copies[r].bodies : 0;
    }
    int committed = Math.max(committedInView1, median(acknowledged));
    if (committedInView1 > begins) {
      return; // Skip this impossible history, in which view 2 would have lost a committed op.
    }
    for (int damaged = 0; damaged < 64; damaged++) {
      for (int absent = -1; absent < 3; absent++) {
        List<DoViewChange> changes = new ArrayList<>();
        for (int r = 0; r < 3; r++) {
          if (r != absent) {
            changes.add(copies[r].doViewChange(damaged >> 2 * r & 3));
          }
        }
        checked[0]++;
        switch (LogSelector.choose(changes, THREE)) {
          case Undecided undecided -> checked[1]++;
          case Selected chosen -> {
            LogSummary longest = copies[2].doViewChange(0).log();
            assertThat(chosen.log().op())
                .as("%s of %s", chosen, changes)
                .isGreaterThanOrEqualTo(committed);
            if (chosen.log().op() < longest.op()) {
              checked[2]++;
            }
          }
        }
      }
    }
  }

  private static int median(int[] three) {
    int[] sorted = three.clone();
    java.util.Arrays.sort(sorted);
    return sorted[1];
  }
}
