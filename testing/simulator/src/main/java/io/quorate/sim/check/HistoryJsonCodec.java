// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.check;

import io.quorate.api.ReadConsistency;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads and writes history events as newline-delimited JSON. It is not a general JSON parser. */
final class HistoryJsonCodec {
  private final String line;
  private int position;

  private HistoryJsonCodec(String line) {
    this.line = line;
  }

  static void writeInvoke(
      StringBuilder out,
      int id,
      int client,
      Call call,
      @Nullable ReadConsistency consistency,
      long nanos) {
    out.append("{\"type\":\"invoke\",\"op\":").append(id);
    out.append(",\"client\":").append(client).append(",\"f\":");
    string(out, call.function());
    out.append(",\"key\":");
    string(out, call.key());
    out.append(",\"args\":[");
    for (int i = 0; i < call.arguments().size(); i++) {
      out.append(i == 0 ? "" : ",");
      string(out, call.argument(i));
    }
    out.append(']');
    if (consistency != null) {
      out.append(",\"read\":");
      string(out, text(consistency));
    }
    out.append(",\"time\":").append(nanos).append('}');
  }

  static void writeOk(StringBuilder out, int id, Answer answer, long index, long nanos) {
    out.append("{\"type\":\"ok\",\"op\":").append(id).append(",\"value\":");
    String value = answer.value();
    if (value == null) {
      out.append("null");
    } else {
      string(out, value);
    }
    out.append(",\"index\":").append(index).append(",\"time\":").append(nanos).append('}');
  }

  static void writeCompletion(StringBuilder out, String type, int id, String reason, long nanos) {
    out.append("{\"type\":\"").append(type).append("\",\"op\":").append(id).append(",\"why\":");
    string(out, reason);
    out.append(",\"time\":").append(nanos).append('}');
  }

  static String formatHint(int id, long index) {
    return "{\"type\":\"hint\",\"op\":" + id + ",\"index\":" + index + ",\"time\":0}";
  }

  /** Parses one line and adds its event to the history. */
  static void replay(String line, History history) throws IOException {
    Map<String, @Nullable Object> fields = new HistoryJsonCodec(line).readObject();
    int op = (int) longField(fields, "op", line);
    long time = longField(fields, "time", line);
    String type = text(fields, "type", line);
    switch (type) {
      case "invoke" -> {
        List<String> arguments = new ArrayList<>();
        if (fields.get("args") instanceof List<?> list) {
          list.forEach(argument -> arguments.add(String.valueOf(argument)));
        }
        Call call = new Call(text(fields, "f", line), text(fields, "key", line), arguments);
        Object read = fields.get("read");
        int id =
            history.call(
                (int) longField(fields, "client", line),
                call,
                read == null ? null : parseConsistency(String.valueOf(read)),
                time);
        if (id != op) {
          throw new IOException("operation " + op + " is out of order in history line: " + line);
        }
      }
      case "ok" -> {
        Object value = fields.get("value");
        history.ok(
            op, value == null ? null : value.toString(), longField(fields, "index", line), time);
      }
      case "hint" -> history.hint(op, longField(fields, "index", line));
      case "fail" -> history.fail(op, text(fields, "why", line), time);
      case "info" -> history.info(op, text(fields, "why", line), time);
      default -> throw new IOException("unknown event type " + type + " in history line: " + line);
    }
  }

  private static String text(ReadConsistency consistency) {
    return switch (consistency) {
      case ReadConsistency.Linearizable l -> "linearizable";
      case ReadConsistency.Lease l -> "lease";
      case ReadConsistency.Bounded b -> "bounded:" + b.maxStaleness().toNanos();
      case ReadConsistency.Local l -> "local:" + l.minIndex();
    };
  }

  private static ReadConsistency parseConsistency(String text) throws IOException {
    int colon = text.indexOf(':');
    long number = colon < 0 ? 0 : Long.parseLong(text.substring(colon + 1));
    return switch (colon < 0 ? text : text.substring(0, colon)) {
      case "linearizable" -> ReadConsistency.LINEARIZABLE;
      case "lease" -> ReadConsistency.LEASE;
      case "bounded" -> ReadConsistency.bounded(Duration.ofNanos(number));
      case "local" -> ReadConsistency.local(number);
      default -> throw new IOException("unknown read consistency in history: " + text);
    };
  }

  private static long longField(Map<String, @Nullable Object> fields, String name, String line)
      throws IOException {
    if (fields.get(name) instanceof Long number) {
      return number;
    }
    throw new IOException("missing numeric field " + name + " in history line: " + line);
  }

  private static String text(Map<String, @Nullable Object> fields, String name, String line)
      throws IOException {
    if (fields.get(name) instanceof String text) {
      return text;
    }
    throw new IOException("missing string field " + name + " in history line: " + line);
  }

  private static void string(StringBuilder out, String text) {
    out.append('"');
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '"' || c == '\\') {
        out.append('\\').append(c);
      } else if (c < ' ' || Character.isSurrogate(c)) {
        out.append("\\u").append(HexFormat.of().toHexDigits(c));
      } else {
        out.append(c);
      }
    }
    out.append('"');
  }

  private Map<String, @Nullable Object> readObject() throws IOException {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    expect('{');
    while (peek() != '}') {
      if (!fields.isEmpty()) {
        expect(',');
      }
      String name = string();
      expect(':');
      fields.put(name, readValue());
    }
    return fields;
  }

  private @Nullable Object readValue() throws IOException {
    char first = peek();
    if (first == '"') {
      return string();
    }
    if (first == '[') {
      return readArray();
    }
    int from = position;
    while (position < line.length() && ",}] ".indexOf(line.charAt(position)) < 0) {
      position++;
    }
    String token = line.substring(from, position);
    if (token.equals("null")) {
      return null;
    }
    try {
      return Long.valueOf(token);
    } catch (NumberFormatException e) {
      throw new IOException("unexpected token " + token + " in history line: " + line, e);
    }
  }

  private List<@Nullable Object> readArray() throws IOException {
    List<@Nullable Object> values = new ArrayList<>();
    expect('[');
    while (peek() != ']') {
      if (!values.isEmpty()) {
        expect(',');
      }
      values.add(readValue());
    }
    expect(']');
    return values;
  }

  private String string() throws IOException {
    expect('"');
    StringBuilder text = new StringBuilder();
    while (position < line.length() && line.charAt(position) != '"') {
      char c = line.charAt(position);
      position++;
      if (c == '\\') {
        text.append(readEscape());
      } else {
        text.append(c);
      }
    }
    expect('"');
    return text.toString();
  }

  private char readEscape() throws IOException {
    char c = peek();
    position++;
    if (c != 'u') {
      return switch (c) {
        case 'n' -> '\n';
        case 't' -> '\t';
        case 'r' -> '\r';
        case 'b' -> '\b';
        case 'f' -> '\f';
        default -> c;
      };
    }
    if (position + 4 > line.length()) {
      throw new IOException("incomplete escape sequence in history line: " + line);
    }
    char value = (char) Integer.parseInt(line.substring(position, position + 4), 16);
    position += 4;
    return value;
  }

  private char peek() throws IOException {
    while (position < line.length() && line.charAt(position) == ' ') {
      position++;
    }
    if (position >= line.length()) {
      throw new IOException("unexpected end of line: " + line);
    }
    return line.charAt(position);
  }

  private void expect(char expected) throws IOException {
    if (peek() != expected) {
      throw new IOException(
          "expected " + expected + " at column " + position + " of history line: " + line);
    }
    position++;
  }
}
