// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.kv;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import io.quorate.cli.kv.FileSource.InvalidItemException;
import io.quorate.cli.kv.FileSource.ItemParser;
import io.quorate.core.log.Utf8;
import io.quorate.samples.kv.KvResult.Item;
import java.io.IOException;
import java.io.Reader;
import java.io.StringWriter;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads JSON objects with a key and a value, either concatenated or in an array. A non-string value
 * is stored as its JSON text. This class reads tokens, because data binding would turn {@code 1.10}
 * into {@code 1.1}, and would ignore anything after the first array.
 */
final class JsonItemParser implements ItemParser {
  private static final String EXAMPLE = "{\"key\":\"a\",\"value\":\"b\"}";

  /** An extra field in the output of {@code kv scan --json}, which is ignored on load. */
  private static final String REVISION = "revision";

  private static final JsonFactory JSON =
      JsonFactory.builder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .streamReadConstraints(
              StreamReadConstraints.builder().maxNumberLength(Integer.MAX_VALUE).build())
          .build();

  private final JsonParser parser;
  private final Set<String> ignored;
  private boolean inArray;
  private boolean oneItemPerLine = true;
  private long startLine = 1;
  private long endLine;

  JsonItemParser(Reader text, Set<String> ignored) throws IOException {
    this.parser = JSON.createParser(text);
    this.ignored = ignored;
  }

  @Override
  public long line() {
    return startLine;
  }

  @Override
  public boolean oneItemPerLine() {
    return oneItemPerLine;
  }

  @Override
  public @Nullable Item next() throws IOException {
    try {
      JsonToken token = parser.nextToken();
      while (token == (inArray ? JsonToken.END_ARRAY : JsonToken.START_ARRAY)) {
        inArray = !inArray;
        token = parser.nextToken();
      }
      return token == null ? null : readItem(token);
    } catch (JsonProcessingException e) {
      JsonLocation place = e.getLocation();
      long line = place == null ? startLine : place.getLineNr();
      throw new InvalidItemException(
          line,
          errorPrefix(e)
              + e.getOriginalMessage()
              + (startLine > endLine && startLine < line
                  ? " (in the object that starts on line " + startLine + ")"
                  : ""));
    }
  }

  private static String errorPrefix(JsonProcessingException e) {
    if (e instanceof StreamConstraintsException) {
      return "exceeds a size limit: ";
    }
    return e.getOriginalMessage().startsWith("Duplicate") ? "is ambiguous: " : "is not JSON: ";
  }

  private Item readItem(JsonToken first) throws IOException {
    startLine = parser.currentTokenLocation().getLineNr();
    oneItemPerLine &= startLine != endLine;
    if (first != JsonToken.START_OBJECT) {
      throw invalid("must be an object like " + EXAMPLE);
    }
    String key = null;
    String value = null;
    String unknown = null;
    while (parser.nextToken() != JsonToken.END_OBJECT) {
      String name = parser.currentName();
      JsonToken token = parser.nextToken();
      if (name.equals("key")) {
        if (token != JsonToken.VALUE_STRING) {
          throw invalid("must be an object like " + EXAMPLE + ", where the key is a string");
        }
        key = requireValidUnicode(parser.getText());
      } else if (name.equals("value")) {
        value = requireValidUnicode(readValueText(token));
      } else if (name.equals(REVISION) || ignored.contains(name)) {
        parser.skipChildren();
      } else {
        unknown = unknown == null ? name : unknown;
        parser.skipChildren();
      }
    }
    // Check for a missing key or value before reporting unknown fields. If the input is a plain
    // JSON map, the unknown fields are the user's data, so suggesting --ignore would be wrong.
    if (key == null || value == null) {
      throw invalid(
          "must be an object like "
              + EXAMPLE
              + (key == null && value == null && unknown != null
                  ? ". To load a map of keys to values, convert it with 'jq to_entries'"
                  : ""));
    }
    if (unknown != null) {
      throw invalid(
          "has the unknown field \"%s\". Use objects like %s, or pass --ignore %s"
              .formatted(unknown, EXAMPLE, unknown));
    }
    endLine = parser.currentLocation().getLineNr();
    return new Item(key, value, 0);
  }

  private String readValueText(JsonToken first) throws IOException {
    if (first.isScalarValue()) {
      return parser.getText();
    }
    StringWriter text = new StringWriter();
    try (JsonGenerator out = JSON.createGenerator(text)) {
      int depth = 0;
      JsonToken token = first;
      while (true) {
        if (token.isNumeric()) {
          out.writeNumber(parser.getText());
        } else {
          out.copyCurrentEvent(parser);
        }
        if (text.getBuffer().length() > BulkLoadSource.VALUE_LENGTH_MAX) {
          throw invalid("has a value that is larger than 16 MiB");
        }
        depth += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
        if (depth == 0) {
          break;
        }
        token = parser.nextToken();
      }
    }
    return text.toString();
  }

  /**
   * Rejects unpaired surrogates, as found in truncated text, because encoding would replace them.
   */
  private String requireValidUnicode(String text) {
    if (!Utf8.canEncode(text)) {
      throw invalid("has an unpaired surrogate, which is half of a character");
    }
    return text;
  }

  private InvalidItemException invalid(String what) {
    return new InvalidItemException(startLine, what);
  }

  @Override
  public void close() throws IOException {
    parser.close();
  }
}
