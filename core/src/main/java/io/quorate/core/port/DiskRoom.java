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
     * The disk is nearly full. The remaining space is reserved for writes that free space or keep
     * the group running.
     */
    SCARCE,
    /**
     * Even the reserved disk space is almost exhausted. Only hard state, such as votes, may be
     * written.
     */
    NONE
  }

  /** The status of a disk with enough free space. */
  public static final DiskRoom ENOUGH = new DiskRoom(Level.ENOUGH, "");
}
