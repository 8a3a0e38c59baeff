// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.session;

import java.util.HexFormat;

/**
 * SPI: A random value that identifies a client's request to open a session, so that a retry returns
 * the same session instead of opening another.
 */
public record Nonce(long high, long low) implements Comparable<Nonce> {

  @Override
  public int compareTo(Nonce other) {
    int byHigh = Long.compareUnsigned(high, other.high);
    return byHigh != 0 ? byHigh : Long.compareUnsigned(low, other.low);
  }

  @Override
  public String toString() {
    HexFormat hex = HexFormat.of();
    return hex.toHexDigits(high) + hex.toHexDigits(low);
  }
}
