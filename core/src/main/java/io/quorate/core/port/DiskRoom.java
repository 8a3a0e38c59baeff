// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.port;

/**
 * The free space status of a replica's disk.
 *
 * @param text one sentence that gives the disk, its free space and the fix; empty if there is
 *     enough space
 */
public record DiskRoom(Level level, String text) {

  /** The amount of free space, which determines the kinds of writes that are allowed. */
  public enum Level {
    /** All writes are allowed. */
    ENOUGH,
    /**
     * Only the reserved space is left. It is used for writes that free space or keep the group
     * running.
     */
    SCARCE,
    /** The reserve is almost exhausted. Only hard state, such as votes, may be written. */
    NONE
  }

  /** The status of a disk with enough free space. */
  public static final DiskRoom ENOUGH = new DiskRoom(Level.ENOUGH, "");
}
