// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.shims;

import org.jspecify.annotations.Nullable;

/** A minimal replacement for the JDK's {@code UUID}. */
public final class UUID implements Comparable<UUID> {
  private final long high;
  private final long low;

  /** Creates a UUID from its most and least significant bits. */
  public UUID(long high, long low) {
    this.high = high;
    this.low = low;
  }

  /** Returns the most significant 64 bits. */
  public long getMostSignificantBits() {
    return high;
  }

  /** Returns the least significant 64 bits. */
  public long getLeastSignificantBits() {
    return low;
  }

  @Override
  public int compareTo(UUID other) {
    int first = Long.compare(high, other.high);
    return first != 0 ? first : Long.compare(low, other.low);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof UUID id && id.high == high && id.low == low;
  }

  @Override
  public int hashCode() {
    return Long.hashCode(high ^ low);
  }

  @Override
  public String toString() {
    String digits = HexFormat.of().toHexDigits(high) + HexFormat.of().toHexDigits(low);
    return String.join(
        "-",
        digits.substring(0, 8),
        digits.substring(8, 12),
        digits.substring(12, 16),
        digits.substring(16, 20),
        digits.substring(20));
  }
}
