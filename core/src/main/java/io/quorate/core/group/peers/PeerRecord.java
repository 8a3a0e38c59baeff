// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group.peers;

import io.quorate.core.greeting.Met;
import org.jspecify.annotations.Nullable;

/**
 * A replica's record of the directory that holds a peer's name, from the log or from a handshake.
 *
 * @param met the directory's last known startup, or null if it has never connected
 * @param address the address that the peer announced in its last handshake, or an empty string
 */
record PeerRecord(MemberDirectory directory, @Nullable Met met, String address) {
  static final PeerRecord NONE = new PeerRecord(MemberDirectory.UNKNOWN, null, "");

  PeerRecord with(@Nullable Met changed) {
    return new PeerRecord(directory, changed, address);
  }

  /** Returns true if this is what {@link RestoredMembershipWriter} records before any handshake. */
  boolean isFromRestore() {
    return !directory.isKnown()
        && met != null
        && met.last().generation() > 0
        && met.last().number() == 1;
  }

  /** Returns the highest creation stamp that the directory is known to have had. */
  long creationStamp() {
    return Math.max(directory.creationStamp(), met == null ? 0 : met.last().generation());
  }

  /**
   * Returns this record after the log has shown which directory held the name at the applied slot.
   */
  PeerRecord afterApplied(long appliedSlot, MemberDirectory recorded) {
    if (recorded.id() == directory.id()) {
      // The directory may have raised its stamp since the log recorded it.
      long stamp = Math.max(recorded.creationStamp(), creationStamp());
      var known = new MemberDirectory(recorded.id(), stamp, recorded.slot());
      return new PeerRecord(known.heldAt(appliedSlot).heldAt(directory.slot()), met, address);
    }
    // The log is behind a handshake while it is replayed, and until it records a new directory.
    if (recorded.slot() <= directory.slot()) {
      return this;
    }
    // A late record may displace a newer directory, whose own record can still follow. That one may
    // return, but no successor may settle for a lower stamp. A new member starts at stamp 0.
    long floor = recorded.creationStamp() == 0 ? 0 : creationStamp() - (met == null ? 0 : 1);
    var logged =
        new MemberDirectory(
            recorded.id(), Math.max(recorded.creationStamp(), floor), recorded.slot());
    return new PeerRecord(logged.heldAt(appliedSlot), null, "");
  }
}
