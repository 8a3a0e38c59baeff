// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.outbox;

import io.quorate.core.log.ByteReader;
import io.quorate.core.log.ByteWriter;
import java.util.Comparator;

/**
 * The permanent id of a timer, side effect or event.
 *
 * @param index the index of the command that created it
 * @param ordinal distinguishes the items that one command creates, starting at 0
 */
public record Origin(long index, int ordinal) implements Comparable<Origin> {
  private static final Comparator<Origin> ORDER =
      Comparator.comparingLong(Origin::index).thenComparingInt(Origin::ordinal);

  @Override
  public int compareTo(Origin other) {
    return ORDER.compare(this, other);
  }

  /** Returns the id as it is shown to operators, such as {@code 4711.0}. */
  @Override
  public String toString() {
    return index + "." + ordinal;
  }

  /**
   * Parses the result of {@link #toString}.
   *
   * @throws IllegalArgumentException if the text is malformed
   */
  public static Origin parse(String text) {
    int dot = text.indexOf('.');
    try {
      if (dot > 0) {
        long index = Long.parseLong(text.substring(0, dot));
        int ordinal = Integer.parseInt(text.substring(dot + 1));
        if (index > 0 && ordinal >= 0) {
          return new Origin(index, ordinal);
        }
      }
    } catch (NumberFormatException e) {
      // Ignore this exception, because a more descriptive one is thrown below.
    }
    throw new IllegalArgumentException(
        "invalid effect id \""
            + text
            + "\". Expected an id such as 4711.0, as shown by 'quorate admin effects list'");
  }

  /** Appends this id, and returns the writer. */
  public ByteWriter writeTo(ByteWriter out) {
    return out.putLong(index).putInt(ordinal);
  }

  /** Reads the result of {@link #writeTo}. */
  public static Origin read(ByteReader<IllegalArgumentException> in) {
    return new Origin(in.getLong(), in.getInt());
  }
}
