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
 * Says why something does not happen, where no replica could: it takes a look at all disks and
 * links. What a replica refuses it explains itself, in the trace.
 */
final class Obstacles {
  /** An entry that waits so long for its commit deserves a word. */
  private static final long ENTRY_NANOS = 15_000_000;

  /** The same for a group: not at once, so that a lesson can ask first. */
  private static final long GROUP_NANOS = 100_000_000;

  private final Stage stage;
  private final Consumer<Told> told;
  private final Map<String, Long> waitingSince = new HashMap<>();
  private final Map<String, Long> aloneSince = new HashMap<>();
  private final Set<String> seals = new HashSet<>();
  private final Set<String> explained = new HashSet<>();

  /** Where members change, the group's size is not that of the script, and nothing is counted. */
  private final boolean counts;

  private final int all;
  private long linksDueNanos;

  Obstacles(Stage stage, Consumer<Told> told) {
    this.stage = stage;
    this.told = told;
    this.all = stage.plan().cluster().nodes();
    this.counts =
        !stage.protocol().equals("s3")
            && stage.plan().faults().stream()
                .noneMatch(each -> each.kind().family().equals("members"));
  }

  /** An event of the trace. */
  void hear(Told event) {
    String what = event.what();
    if (event.kind().equals("ignore") && what.matches(".*: of (term|view|epoch|ballot) .*")) {
      if (explained.add(event.at() + what.substring(what.indexOf(" from ")))) {
        say(
            event.at(),
            what,
            "The number in each message fences off whoever has missed a change of leaders.");
      }
    } else if (event.at().equals("store") && what.contains(" create log/")) {
      explainWrite(event.peer(), what.split(" ", 4)[2], what);
    }
  }

  /** Leaves out the 412 of a write that was only sent twice to be quicker. */
  private void explainWrite(String writer, String key, String what) {
    if (what.contains("(seal)")) {
      if (what.contains("-> 200")) {
        seals.add(key);
      }
    } else if (what.contains("-> 200, which")) {
      say(
          writer,
          "its entry is in the bucket, but it does not hear so: not acknowledged",
          "Without an answer a write may have been done, or not, or be still to come.");
    } else if (what.contains("-> 412") && seals.contains(key)) {
      say(
          writer,
          "its entry is not written: a seal has the key",
          "Each key is written once, so the bucket itself fences off an old leader.");
    }
  }

  /** All replicas after an event. */
  void look(Collection<ReplicaView> replicas) {
    if (!counts) {
      return;
    }
    for (ReplicaView replica : replicas) {
      if (replica.leads() && replica.life().equals("up")) {
        explainEntry(replica, replicas);
      }
    }
    if (stage.nowNanos() >= linksDueNanos) {
      linksDueNanos = stage.nowNanos() + ENTRY_NANOS;
      replicas.forEach(this::explainMinority);
    }
  }

  /** Why the next entry of a leader is not committed, once for each. */
  private void explainEntry(ReplicaView leader, Collection<ReplicaView> replicas) {
    boolean ownTermOnly = stage.protocol().equals("raft") && !Rule.OWN_TERM.isOff();
    long slot = leader.commit() + 1;
    while (ownTermOnly
        && slot < leader.last()
        && leader.epochAt(slot + 1) < leader.epoch()
        && 2 * copies(leader, slot + 1, replicas) > all) {
      slot++; // of those that only this rule holds back, the last one
    }
    long epoch = leader.epochAt(slot);
    if (epoch == 0) {
      return;
    }
    String waiting = leader.name() + " " + leader.epoch() + " " + slot;
    long copies = copies(leader, slot, replicas);
    long since = waitingSince.computeIfAbsent(waiting, unused -> stage.nowNanos());
    boolean majority = 2 * copies > all;
    boolean old = ownTermOnly && majority && epoch < leader.epoch();
    if ((!old && stage.nowNanos() - since <= ENTRY_NANOS) || !explained.add(waiting)) {
      return;
    }
    String where = "entry " + slot + " is on " + copies + " of " + all + " disks";
    if (old) {
      say(
          leader.name(),
          where + ", but of term " + epoch + ": not counted",
          "A leader counts copies of its own term only. Older entries are committed with "
              + "the first one of its own that follows them.");
    } else if (majority) {
      say(
          leader.name(),
          where + ", but too few have told the leader: not committed",
          "You see all disks. {at} knows only what was confirmed to it in this epoch.");
    } else {
      say(
          leader.name(),
          where + ": no majority, not committed",
          "Until a majority has it on disk, another leader may undo it. So its client waits.");
    }
  }

  private static long copies(ReplicaView leader, long slot, Collection<ReplicaView> replicas) {
    return replicas.stream()
        .filter(each -> each.durable() >= slot && each.epochAt(slot) == leader.epochAt(slot))
        .count();
  }

  /** Once for each time that a replica is in a minority. */
  private void explainMinority(ReplicaView replica) {
    String name = replica.name();
    int reached = stage.reachedBy(name);
    if (!replica.life().equals("up") || 2 * reached > all) {
      aloneSince.remove(name);
      return;
    }
    long since = aloneSince.computeIfAbsent(name, unused -> stage.nowNanos());
    if (stage.nowNanos() - since >= GROUP_NANOS && explained.add(name + " alone " + since)) {
      String reach = "reaches " + reached + " of " + all + ", itself included: ";
      if (replica.leads()) {
        say(
            name,
            reach + "no commit, no linearizable read",
            "The others may have another leader by now, so what {at} knows may be old.");
      } else {
        say(
            name,
            reach + "it cannot become the leader",
            "That takes a majority, so that two sides of a broken network never both go on.");
      }
    }
  }

  private void say(String at, String what, String meaning) {
    told.accept(new Told(stage.nowNanos(), "why", at, "", what, meaning));
  }
}
