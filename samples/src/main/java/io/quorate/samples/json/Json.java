// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/**
 * Encodes commands, results and snapshots as JSON. Equal records produce equal bytes on every
 * replica.
 */
public final class Json {
  private static final JsonMapper MAPPER =
      JsonMapper.builder()
          .disable(JsonGenerator.Feature.AUTO_CLOSE_TARGET) // The caller owns the stream.
          .disable(JsonParser.Feature.AUTO_CLOSE_SOURCE)
          .build();

  private Json() {}

  /** Encodes a record or a list of records. */
  public static byte[] write(Object value) {
    try {
      return MAPPER.writeValueAsBytes(value);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(value + " cannot be written as JSON", e);
    }
  }

  /**
   * Decodes a record. Throws {@link IllegalArgumentException} if the bytes do not match the type.
   */
  public static <T> T read(byte[] bytes, Class<T> type) {
    try {
      return MAPPER.readValue(bytes, type);
    } catch (IOException e) {
      throw new IllegalArgumentException("this is no " + type.getSimpleName(), e);
    }
  }

  /** Writes a snapshot. */
  public static void writeTo(OutputStream out, Object value) throws IOException {
    MAPPER.writeValue(out, value);
  }

  /** Reads a snapshot. */
  public static <T> T readFrom(InputStream in, Class<T> type) throws IOException {
    return MAPPER.readValue(in, type);
  }
}
