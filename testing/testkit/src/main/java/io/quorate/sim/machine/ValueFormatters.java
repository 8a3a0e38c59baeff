// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.machine;

import io.quorate.api.statemachine.Codec;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.function.Function;

/**
 * Formats encoded values for reports.
 *
 * @param command formats a command
 * @param result formats a result
 * @param query formats a query
 * @hidden
 */
public record ValueFormatters(
    Function<byte[], String> command,
    Function<byte[], String> result,
    Function<byte[], String> query) {
  private static final int BYTES_MAX = 60;

  /** Formats bytes as text if they are printable, and otherwise in hexadecimal. */
  public static final ValueFormatters BYTES =
      new ValueFormatters(
          ValueFormatters::formatBytes, ValueFormatters::formatBytes, ValueFormatters::formatBytes);

  /** Returns formatters that decode values and call {@code toString}. */
  public static ValueFormatters typed(Codec<?> commands, Codec<?> results, Codec<?> queries) {
    return new ValueFormatters(
        decodingFormatter(commands), decodingFormatter(results), decodingFormatter(queries));
  }

  /** Returns a copy that formats commands in another way. */
  public ValueFormatters withCommand(Function<byte[], String> other) {
    return new ValueFormatters(other, result, query);
  }

  private static Function<byte[], String> decodingFormatter(Codec<?> codec) {
    return bytes -> {
      try {
        return String.valueOf(codec.decode(bytes));
      } catch (RuntimeException e) {
        return formatBytes(bytes);
      }
    };
  }

  private static String formatBytes(byte[] bytes) {
    if (bytes.length == 0) {
      return "no bytes";
    }
    String end = bytes.length > BYTES_MAX ? "… (" + bytes.length + " bytes)" : "";
    ByteBuffer shown = ByteBuffer.wrap(bytes, 0, Math.min(bytes.length, BYTES_MAX));
    try {
      String text = StandardCharsets.UTF_8.newDecoder().decode(shown).toString();
      if (text.chars().noneMatch(Character::isISOControl)) {
        return '"' + text + '"' + end;
      }
    } catch (CharacterCodingException e) {
      // The bytes are not valid text, so fall back to hexadecimal.
    }
    int length = Math.min(bytes.length, BYTES_MAX);
    // Binary formats such as CBOR and protobuf often contain readable strings.
    String ascii =
        new String(bytes, 0, length, StandardCharsets.ISO_8859_1).replaceAll("[^ -~]", ".");
    return HexFormat.of().formatHex(bytes, 0, length)
        + (ascii.matches(".*[A-Za-z]{4}.*") ? " |" + ascii + "|" : "")
        + end;
  }
}
