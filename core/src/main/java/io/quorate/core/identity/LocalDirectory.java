// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.identity;

import org.jspecify.annotations.Nullable;

/**
 * A replica's own data directory, and its right to the replica's name.
 *
 * @param id the directory's random id, or 0 before its first start
 * @param replaces for a replacement, the directory that the group listed when the operator asked
 * @param recorded whether the group is known to have recorded this directory
 * @param since the slot of that record. A migrated directory may have one without a record
 */
record LocalDirectory(long id, Origin origin, long replaces, boolean recorded, long since) {

  /** How the directory came to exist. The names are stored, and the ordinals are sent to peers. */
  enum Origin {
    /** It is one of those with which the group was created, restored or migrated. */
    INITIAL,
    /** It came to an existing group, and takes only a vacant name. */
    JOINED,
    /** An operator has prepared it to take the place of a lost disk, and it is still doing so. */
    REPLACEMENT
  }

  static LocalDirectory of(Origin origin) {
    return new LocalDirectory(0, origin, 0, false, 0);
  }

  LocalDirectory withId(long assigned) {
    return new LocalDirectory(assigned, origin, replaces, recorded, since);
  }

  LocalDirectory recordedAt(long slot) {
    return new LocalDirectory(id, origin, replaces, true, Math.max(since, slot));
  }

  /** Returns this directory after it has applied its record, which follows all earlier holders. */
  LocalDirectory afterOwnRecord(long slot) {
    return origin == Origin.REPLACEMENT
        ? new LocalDirectory(id, Origin.JOINED, 0, true, slot)
        : this;
  }

  /** Returns true if this directory has held its name, so that it may have voted. */
  boolean hasHeldName() {
    return recorded || origin == Origin.INITIAL;
  }

  /**
   * Returns true if a log that ends at the given slot does not reach this directory's admission.
   * Its configurations may then list an earlier holder of the name.
   */
  boolean isCatchingUp(long lastSlot) {
    return origin == Origin.JOINED && lastSlot < since;
  }

  /**
   * Returns true if this directory was admitted before the membership change at a slot. A leader
   * that admits a replacement ahead of a change may give it the slot of that change.
   */
  boolean precedesChange(long slot) {
    return origin == Origin.REPLACEMENT ? since <= slot : since < slot;
  }

  /** Returns true if another directory has taken the name from this one. */
  boolean isDisplacedBy(@Nullable MemberDirectory holder) {
    return hasHeldName()
        && holder != null
        && holder.id() != 0
        && holder.id() != id
        && holder.slot() > since;
  }
}
