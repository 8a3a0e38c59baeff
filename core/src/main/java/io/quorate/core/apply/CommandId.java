// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import io.quorate.core.log.Checksums;
import java.util.HexFormat;

/**
 * Identifies a logged command, as in {@code 4711-9f3a12c4}. The checksum of its bytes ensures that
 * a mistyped index, or the same index in another group, does not match another command.
 */
public record CommandId(long index, int checksum) {
  private static final int CHECKSUM_DIGITS = 8;

  /** Returns the id of the command with this index and payload. */
  public static CommandId of(long index, byte[] payload) {
    return new CommandId(index, Checksums.crc32c(payload));
  }

  /**
   * Parses the output of {@link #toString}. Throws {@link IllegalArgumentException} if the text is
   * malformed.
   */
  public static CommandId parse(String text) {
    if (!text.matches("[1-9][0-9]{0,17}-[0-9a-fA-F]{" + CHECKSUM_DIGITS + "}")) {
      throw new IllegalArgumentException(
          "\""
              + text
              + "\" is not a valid command id. Use the id shown in the replica's error message,"
              + " such as 4711-9f3a12c4");
    }
    int dash = text.indexOf('-');
    return new CommandId(
        Long.parseLong(text.substring(0, dash)),
        (int) Long.parseLong(text.substring(dash + 1), 16));
  }

  @Override
  public String toString() {
    return index + "-" + HexFormat.of().toHexDigits(checksum);
  }
}
