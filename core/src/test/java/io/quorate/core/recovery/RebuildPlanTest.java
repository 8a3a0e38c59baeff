// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.CommandKind;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.log.Slab;
import io.quorate.core.port.Backend;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class RebuildPlanTest {
  private final LogRemains remains = new LogRemains();
  private final List<Entry> log = chain(1, 1, 10, ChainHash.ROOT);

  @Test
  void reportsEachGapAndTheLostTail() throws Exception {
    add(log.subList(0, 3), 1);
    add(log.subList(5, 8), 1);
    remains.addReplica("n1", 10, GroupHistory.UNKNOWN);

    assertThat(plan().losses())
        .containsExactly(
            "slots 4 to 5, commands 4 to 5: missing or damaged",
            "slots 6 to 8, commands 6 to 8, written from 1970-01-01T00:00:06Z to"
                + " 1970-01-01T00:00:08Z: intact, but after a gap",
            "slots 9 to 10: missing or damaged, known only from n1");
  }

  @Test
  void snapshotBridgesAGap() throws Exception {
    add(log.subList(0, 3), 1);
    add(log.subList(5, 10), 1);
    addSnapshot(log.get(4));

    assertThat(plan().end().slot()).isEqualTo(10);
    assertThat(plan().losses()).isEmpty();
  }

  @Test
  void orphansAreNoLoss() throws Exception {
    add(log.subList(0, 3), 1);
    add(log.subList(4, 7), 4);
    add(chain(2, 4, 5, log.get(2).hash()), 1);

    assertThat(plan().end().epoch()).isEqualTo(2);
    assertThat(plan().losses()).isEmpty();
  }

  @Test
  void reportsOnlyCommitsOfThisLogBeyondTheEndOfTheirEpoch() throws Exception {
    add(log.subList(0, 3), 1);
    add(chain(2, 4, 9, log.get(2).hash()), 1);
    UUID id = new UUID(1, 1);
    remains.addLogId(id);
    remains.addCommit(new LogRemains.Commit("n1", id, 1, 3));
    remains.addCommit(new LogRemains.Commit("n2", id, 1, 4));
    remains.addCommit(new LogRemains.Commit("n3", new UUID(2, 2), 1, 5));
    assertThat(plan().losses()).singleElement().asString().contains("slot 4: ", "n2");
  }

  @Test
  void reportsTheOtherSideOfASealedGap() throws Exception {
    add(log.subList(0, 3), 1);
    add(log.subList(4, 10), 1);
    add(chain(2, 4, 5, log.get(2).hash()), 1);
    assertThat(plan().losses()).singleElement().asString().startsWith("slots 5 to 10");

    addSnapshot(log.getLast());
    assertThat(plan().losses()).singleElement().asString().contains("slots 4 to 5", "conflicting");
  }

  @Test
  void reportsASnapshotOfARolledBackHistory() throws Exception {
    List<Entry> fork = chain(2, 4, 30, log.get(2).hash());
    remains.addEpoch(2, 4);
    addSnapshot(fork.getLast());
    addSnapshot(log.get(2));
    addSnapshot(log.getLast());

    assertThat(plan().losses()).singleElement().asString().contains("history up to command 10");
  }

  private RebuildPlan plan() throws Backend.CannotRecover {
    return new RebuildPlan(remains, GroupIdentity.UNKNOWN);
  }

  private void add(List<Entry> entries, int inFlight) {
    entries.forEach(entry -> remains.addEntry(entry, entry.slot() - inFlight));
  }

  private void addSnapshot(Entry last) {
    var end = new LogRemains.Position(last.slot(), last.epoch(), last.hash(), last.lastIndex(), 0);
    remains.bases.add(
        new LogRemains.Base("a snapshot", end, GroupHistory.UNKNOWN, InputStream::nullInputStream));
  }

  private static List<Entry> chain(long epoch, long first, long last, ChainHash parent) {
    List<Entry> entries = new ArrayList<>();
    for (long slot = first; slot <= last; slot++) {
      Slab.Writer slab = new Slab.Writer(Slab.RECORD_HEADER_BYTES);
      slab.append(CommandKind.CLOSE_SESSION, 1, 0, 0, new byte[0], 0, 0);
      entries.add(
          Entry.seal(
              slab.frame(),
              EntryKind.COMMANDS,
              slot,
              epoch,
              slot,
              1,
              slot * 1_000_000_000,
              entries.isEmpty() ? parent : entries.getLast().hash()));
    }
    return entries;
  }
}
