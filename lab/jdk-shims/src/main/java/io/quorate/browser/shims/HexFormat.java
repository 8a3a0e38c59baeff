// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.shims;

/** A subset of the JDK's {@code HexFormat}: lower-case digits without delimiters. */
public final class HexFormat {
  private static final HexFormat PLAIN = new HexFormat();
  private static final String DIGITS = "0123456789abcdef";

  private HexFormat() {}

  /** Returns the shared instance. */
  public static HexFormat of() {
    return PLAIN;
  }

  private static String digits(long value, int count) {
    char[] text = new char[count];
    for (int i = 0; i < count; i++) {
      text[i] = DIGITS.charAt((int) (value >>> 4 * (count - 1 - i)) & 15);
    }
    return new String(text);
  }

  /** Formats a byte as two hex digits. */
  public String toHexDigits(byte value) {
    return digits(value, 2);
  }

  /** Formats an int as eight hex digits. */
  public String toHexDigits(int value) {
    return digits(value, 8);
  }

  /** Formats a long as sixteen hex digits. */
  public String toHexDigits(long value) {
    return digits(value, 16);
  }

  /** Formats a byte array as a hex string. */
  public String formatHex(byte[] bytes) {
    return formatHex(bytes, 0, bytes.length);
  }

  /** Formats a range of a byte array as a hex string. */
  public String formatHex(byte[] bytes, int from, int to) {
    StringBuilder text = new StringBuilder(2 * (to - from));
    for (int i = from; i < to; i++) {
      text.append(toHexDigits(bytes[i]));
    }
    return text.toString();
  }

  /** Parses a hex string into bytes. */
  public byte[] parseHex(CharSequence text) {
    if (text.length() % 2 != 0) {
      throw new IllegalArgumentException(
          "a hex string must have an even length, but its length is " + text.length());
    }
    byte[] bytes = new byte[text.length() / 2];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) fromHexDigitsToLong(text.subSequence(2 * i, 2 * i + 2));
    }
    return bytes;
  }

  /** Parses up to sixteen hex digits as a long. */
  public static long fromHexDigitsToLong(CharSequence text) {
    if (text.length() > 16) {
      throw new IllegalArgumentException(
          "the hex string is too long for a long value (more than 16 digits): " + text);
    }
    long value = 0;
    for (int i = 0; i < text.length(); i++) {
      int digit = Character.digit(text.charAt(i), 16);
      if (digit < 0) {
        throw new NumberFormatException("not a hexadecimal digit: \"" + text.charAt(i) + '"');
      }
      value = value << 4 | digit;
    }
    return value;
  }
}
