// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group.peers;

import io.quorate.api.NodeId;
import io.quorate.core.greeting.Admission;
import io.quorate.core.group.Configuration;
import org.jspecify.annotations.Nullable;

/**
 * What a replica knows of the members of its group, and of its own place among them.
 *
 * @param slot of the last change that is known to be committed; 0: none, it is as it was founded
 * @param committed the members since then; {@link Configuration#UNKNOWN}: it is to join the group
 * @param since slot since which this replica is known to be a member; 0: it founded the group; −1:
 *     it is none yet; −2: it was removed; {@link #FORGOTTEN}: its disk was lost
 * @param expectedAfter slot of the last change when this replica heard that it is expected; −1: it
 *     did not
 * @param line of its group, see {@link Admission#line}
 */
record Place(long slot, Configuration committed, long since, long expectedAfter, long line) {
  private static final long NOT_YET = -1;
  private static final long NO_LONGER = -2;

  /** A member that has to be told since when; until then nobody can tell that it was removed. */
  private static final long FORGOTTEN = Long.MAX_VALUE;

  /** Of a member that founds the group with others, or of nobody's member if there are none. */
  static Place founding(Configuration members) {
    return new Place(0, members, members.equals(Configuration.UNKNOWN) ? NOT_YET : 0, NOT_YET, 0);
  }

  /** Of a member whose disk was lost; the members are those of its configuration. */
  static Place recovered(Configuration members) {
    return new Place(0, members, FORGOTTEN, NOT_YET, 0);
  }

  boolean isMember() {
    return since >= 0;
  }

  /** Whether it lost its disk, and was not told yet since when it belongs to the group. */
  boolean hasForgotten() {
    return since == FORGOTTEN;
  }

  boolean isRemoved() {
    return since == NO_LONGER;
  }

  /** The group goes on without this replica. */
  Place removed() {
    return new Place(slot, committed, NO_LONGER, expectedAfter, line);
  }

  /** The group goes on with this replica alone, and never meets those who were with it. */
  Place alone(long at, Configuration only, long newLine) {
    return new Place(at, only, since == FORGOTTEN ? 0 : since, expectedAfter, newLine);
  }

  /** Whether a member of another group of this name speaks. */
  boolean isOfOtherLine(Admission word) {
    return isMember()
        && since != FORGOTTEN
        && word.word() != Admission.Word.UNDECIDED
        && word.line() != line;
  }

  /** The log has another configuration, which is committed. */
  Place changed(NodeId self, long at, Configuration members) {
    boolean expected = !isMember() && expectedAfter >= 0 && at > expectedAfter;
    boolean joined = (expected || since == FORGOTTEN) && members.has(self);
    return new Place(at, members, joined ? at : since, expectedAfter, line);
  }

  /** Another replica takes this one for a member, or expects it to become one. */
  Place admitted(Admission word) {
    if (isMember() && (since != FORGOTTEN || word.word() != Admission.Word.MEMBER)) {
      return this;
    }
    return switch (word.word()) {
      case EXPECTED ->
          new Place(slot, committed, since, Math.max(expectedAfter, word.slot()), word.line());
      case MEMBER -> new Place(slot, committed, word.slot(), expectedAfter, word.line());
      case UNTOLD, UNDECIDED, STRANGER -> this;
    };
  }

  /** What becomes of this replica when another one takes it for a stranger. */
  enum Fate {
    /** The other one has not heard of it yet. */
    AHEAD,
    /** It has to wait until the group takes it in. */
    WAITS,
    /** It was removed. */
    REMOVED
  }

  /** Judges by which of both knows the later change. */
  Fate amongStrangers(Admission word) {
    if (!isMember()) {
      return Fate.WAITS;
    }
    return word.slot() > since ? Fate.REMOVED : Fate.AHEAD; // never if it has forgotten
  }

  /**
   * What to tell another replica.
   *
   * @param inForce what the log says last, committed or not; null: nothing else
   */
  Admission wordFor(NodeId other, @Nullable Configuration inForce) {
    if (!isMember() || since == FORGOTTEN || committed.members().isEmpty()) {
      return new Admission(slot, Admission.Word.UNDECIDED, line);
    }
    if (committed.has(other)) {
      return new Admission(Math.max(slot, since), Admission.Word.MEMBER, line);
    }
    // Of strangers it knows no more than the members that it has seen.
    boolean expected = inForce != null && inForce.has(other);
    return new Admission(slot, expected ? Admission.Word.EXPECTED : Admission.Word.STRANGER, line);
  }
}
