// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group.peers;

/**
 * The data directory that holds a member's name.
 *
 * @param id the directory's random id, or 0 if it is not known
 * @param creationStamp 0 unless the directory was restored or replaces a lost disk
 * @param slot a slot at which the directory held the name
 */
public record MemberDirectory(long id, long creationStamp, long slot) {
  static final MemberDirectory UNKNOWN = new MemberDirectory(0, 0, 0);

  boolean isKnown() {
    return id != 0;
  }

  /** Returns a copy that is also known to have held the name at the given slot. */
  MemberDirectory heldAt(long other) {
    return new MemberDirectory(id, creationStamp, Math.max(slot, other));
  }
}
