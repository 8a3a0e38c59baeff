// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group;

import java.util.HexFormat;

/**
 * The group id: a random number that distinguishes groups with the same name. A group gets it when
 * it is created, and keeps it until it is restored, recovered by force or copied.
 *
 * @param value 0 if the id is not known; otherwise at least {@link #MIN}
 */
public record GroupIdentity(long value) {
  /** The smallest valid group id. Every id has this bit set, and its low 62 bits are random. */
  public static final long MIN = 1L << 62;

  /** The placeholder for a group that has no id yet, or whose replica does not report the id. */
  public static final GroupIdentity UNKNOWN = new GroupIdentity(0);

  /** The key under which a replica's status details report the group id. */
  public static final String DETAIL = "group_id";

  /** Creates an id from 64 random bits. */
  public static GroupIdentity of(long randomBits) {
    return new GroupIdentity(MIN | randomBits >>> 2);
  }

  /**
   * Parses the result of {@link #toString}.
   *
   * @throws IllegalArgumentException if the text is not a hexadecimal number
   */
  public static GroupIdentity parse(String text) {
    return new GroupIdentity(HexFormat.fromHexDigitsToLong(text));
  }

  /**
   * Parses an id that a user has given.
   *
   * @throws IllegalArgumentException if no group can have this id
   */
  public static GroupIdentity parseGiven(String text) {
    if (!text.matches("[4-7]\\p{XDigit}{15}")) {
      throw new IllegalArgumentException(
          "must have 16 hexadecimal digits and start with 4 to 7, like the ids that 'quorate"
              + " status' shows, but was "
              + text);
    }
    return parse(text);
  }

  /** Returns true unless this is {@link #UNKNOWN}. */
  public boolean isKnown() {
    return value != 0;
  }

  /** Returns true if both ids are known and belong to different groups. */
  public boolean conflictsWith(GroupIdentity other) {
    return GroupHistory.of(this).relationTo(GroupHistory.of(other)).differs();
  }

  @Override
  public String toString() {
    return HexFormat.of().toHexDigits(value);
  }
}
