// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.log;

/** Finds text that UTF-8 cannot represent, and that {@link String#getBytes} turns into "?". */
public final class Utf8 {
  private Utf8() {}

  /** Returns false if the text has an unpaired surrogate, as when it was cut within an emoji. */
  public static boolean canEncode(String text) {
    for (int i = 0; i < text.length(); ) {
      int codePoint = text.codePointAt(i);
      if (codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE) {
        return false;
      }
      i += Character.charCount(codePoint);
    }
    return true;
  }
}
