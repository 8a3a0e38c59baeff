// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser;

import io.quorate.sim.rule.Rule;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Explains why a group is not making progress, using a global view of all disks and links. This
 * supplements the trace, in which each replica reports only what it can observe.
 */
final class StallDiagnostics {
  /** How long an entry must remain uncommitted before the delay is explained. */
  private static final long ENTRY_NANOS = 15_000_000;

  /**
   * How long to wait before explaining a loss of quorum. The delay prevents the explanation from
   * revealing the answer to a lesson's question.
   */
  private static final long GROUP_NANOS = 100_000_000;

  private final ScenarioPlayer player;
  private final Consumer<ExplainedEvent> output;
  private final Map<String, Long> waitingSince = new HashMap<>();
  private final Map<String, Long> noQuorumSince = new HashMap<>();
  private final Set<String> fenceMarkers = new HashSet<>();
  private final Set<String> explained = new HashSet<>();

  /**
   * Whether to explain stalls in terms of quorums. This is false for S3, which has no quorums, and
   * for scenarios that change the group size.
   */
  private final boolean countsQuorums;

  private final int replicaCount;
  private long linksDueNanos;

  StallDiagnostics(ScenarioPlayer player, Consumer<ExplainedEvent> output) {
    this.player = player;
    this.output = output;
    this.replicaCount = player.plan().cluster().nodes();
    this.countsQuorums =
        !player.protocol().equals("s3")
            && player.plan().faults().stream()
                .noneMatch(each -> each.kind().family().equals("members"));
  }

  /** Explains a trace event if it shows a stale message, or a fenced or unacknowledged write. */
  void onEvent(ExplainedEvent event) {
    String what = event.what();
    if (event.kind().equals("ignore")
        && what.matches(".*: (sent in|stale|unexpected) (term|view|epoch|ballot) .*")) {
      if (explained.add(event.at() + what.substring(what.indexOf(" from ")))) {
        emit(
            event.at(),
            what,
            "Every message carries a term, view or ballot, so that replicas can ignore senders that"
                + " missed a leader change.");
      }
    } else if (event.at().equals("store") && what.contains(" create log/")) {
      explainWrite(event.peer(), what.split(" ", 4)[2], what);
    }
  }

  /**
   * Explains the result of a PUT. A 412 (Precondition Failed) response is ignored if it was caused
   * by the writer's own duplicate (hedged) request.
   */
  private void explainWrite(String writer, String key, String what) {
    if (what.contains("(seal)")) {
      if (what.contains("-> 200")) {
        fenceMarkers.add(key);
      }
    } else if (what.contains("-> 200, response to")) {
      emit(
          writer,
          "its entry is in the bucket, but the response was lost: not acknowledged",
          "Without a response, the write may have succeeded, failed, or still be in flight.");
    } else if (what.contains("-> 412") && fenceMarkers.contains(key)) {
      emit(
          writer,
          "its write is rejected: the key holds a fence marker",
          "Each key can be written only once, so the bucket itself rejects the writes of an old"
              + " leader.");
    }
  }

  /** Checks the replicas for stalled commits and lost quorums. Called after every event. */
  void inspect(Collection<ReplicaView> replicas) {
    if (!countsQuorums) {
      return;
    }
    for (ReplicaView replica : replicas) {
      if (replica.isLeader() && replica.processState().equals("up")) {
        explainEntry(replica, replicas);
      }
    }
    if (player.nowNanos() >= linksDueNanos) {
      linksDueNanos = player.nowNanos() + ENTRY_NANOS;
      replicas.forEach(this::explainMinority);
    }
  }

  /** Explains why the leader's next entry is not committed, at most once per entry. */
  private void explainEntry(ReplicaView leader, Collection<ReplicaView> replicas) {
    boolean ownTermOnly = player.protocol().equals("raft") && !Rule.OWN_TERM.isOff();
    long slot = leader.commit() + 1;
    while (ownTermOnly
        && slot < leader.lastSlot()
        && leader.epochAt(slot + 1) < leader.epoch()
        && 2 * countDurableCopies(leader, slot + 1, replicas) > replicaCount) {
      // Advance to the last entry that is stored on a majority but cannot be committed because it
      // is from an earlier term.
      slot++;
    }
    long epoch = leader.epochAt(slot);
    if (epoch == 0) {
      return;
    }
    String waiting = leader.name() + " " + leader.epoch() + " " + slot;
    long copies = countDurableCopies(leader, slot, replicas);
    long since = waitingSince.computeIfAbsent(waiting, _ -> player.nowNanos());
    boolean majority = 2 * copies > replicaCount;
    boolean old = ownTermOnly && majority && epoch < leader.epoch();
    long usualNanos = ENTRY_NANOS + 4 * player.plan().cluster().peerLink().leastNanos();
    if ((!old && player.nowNanos() - since <= usualNanos) || !explained.add(waiting)) {
      return;
    }
    String where = "entry " + slot + " is on " + copies + " of " + replicaCount + " disks";
    if (old) {
      emit(
          leader.name(),
          where + ", but is from term " + epoch + ": not counted",
          "A majority is enough to commit an entry only if the entry is from the"
              + " leader's current term. Older entries are committed along with it.");
    } else if (majority) {
      emit(
          leader.name(),
          where + ", but the leader has too few acknowledgements: not committed",
          "{at} cannot see the other replicas' disks. It counts only the acknowledgements that it"
              + " received in this epoch.");
    } else {
      emit(
          leader.name(),
          where + ": no majority, not committed",
          "Until a majority has the entry on disk, a new leader may overwrite it, so the client"
              + " must wait.");
    }
  }

  private static long countDurableCopies(
      ReplicaView leader, long slot, Collection<ReplicaView> replicas) {
    return replicas.stream()
        .filter(each -> each.durable() >= slot && each.epochAt(slot) == leader.epochAt(slot))
        .count();
  }

  /** Reports that a replica cannot reach a majority, once per outage. */
  private void explainMinority(ReplicaView replica) {
    String name = replica.name();
    int reached = player.countReachable(name);
    if (!replica.processState().equals("up") || 2 * reached > replicaCount) {
      noQuorumSince.remove(name);
      return;
    }
    long since = noQuorumSince.computeIfAbsent(name, _ -> player.nowNanos());
    if (player.nowNanos() - since >= GROUP_NANOS && explained.add(name + " alone " + since)) {
      String reach = "reaches " + reached + " of " + replicaCount + ", itself included: ";
      if (replica.isLeader()) {
        emit(
            name,
            reach + "no commit, no linearizable read",
            "The other replicas may have elected a new leader, so the state of {at} may be stale.");
      } else {
        emit(
            name,
            reach + "it cannot become the leader",
            "An election needs a majority, so only one side of a partition can make progress.");
      }
    }
  }

  private void emit(String at, String what, String meaning) {
    output.accept(new ExplainedEvent(player.nowNanos(), "why", at, "", what, meaning));
  }
}
