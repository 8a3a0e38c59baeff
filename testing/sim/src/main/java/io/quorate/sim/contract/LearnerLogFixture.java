// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import io.quorate.api.NodeId;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.Member;
import io.quorate.core.group.Part;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.log.SnapshotRef;
import java.util.List;

/**
 * A sample log with three entries in epoch 1. The second entry adds the learner n4 to a group with
 * the voters n1, n2 and n3.
 */
public final class LearnerLogFixture {
  /** The configuration in the second entry. */
  public static final Configuration MEMBERS =
      new Configuration(
          List.of(
              member("n1", Part.VOTER),
              member("n2", Part.VOTER),
              member("n3", Part.VOTER),
              member("n4", Part.LEARNER)),
          0);

  private LearnerLogFixture() {}

  private static Member member(String name, Part part) {
    return new Member(NodeId.of(name), part, name + ":1", null);
  }

  /** Returns the entries at slots 1 to 3. */
  public static List<Entry> entries() {
    Entry before = new TextProposal("before").seal(1, 1, 1, 1, ChainHash.ROOT);
    Entry change =
        Entry.control(
            EntryKind.CONFIGURATION,
            2,
            1,
            2,
            before.timeFloorNanos(),
            before.hash(),
            MEMBERS.encode());
    Entry after =
        new TextProposal("after")
            .seal(3, 1, change.lastIndex() + 1, change.timeFloorNanos(), change.hash());
    return List.of(before, change, after);
  }

  /** Returns a reference to a four-byte snapshot that covers all three entries. */
  public static SnapshotRef snapshot() {
    Entry last = entries().getLast();
    return LogFixture.snapshotAt(last, MEMBERS.encode(), 4);
  }
}
