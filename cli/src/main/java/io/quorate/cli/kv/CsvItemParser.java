// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.kv;

import io.quorate.cli.kv.FileSource.InvalidItemException;
import io.quorate.cli.kv.FileSource.ItemParser;
import io.quorate.samples.kv.KvResult.Item;
import java.io.BufferedReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads a table with {@code key} and {@code value} columns, as exported by spreadsheets and
 * databases (RFC 4180). The separator (comma, semicolon or tab) is detected from the header. A
 * title and Excel's {@code sep=;} line may precede the header.
 */
final class CsvItemParser implements ItemParser {
  private static final List<Character> SEPARATORS = List.of(',', ';', '\t');
  private static final int TITLE_LINES_MAX = 20;

  /**
   * Maximum cell length. A longer cell cannot fit in a command and probably lacks a closing quote.
   */
  private static final int CELL_CHARS_MAX = BulkLoadSource.VALUE_LENGTH_MAX;

  private static final int HEADER_CHARS_MAX = 1 << 16;
  private static final int ROW_CELLS_MAX = 1 << 16;

  private static final int END = -1;

  private final BufferedReader text;
  private final Set<String> ignored;
  private final List<String> names = new ArrayList<>();
  private char separator;

  /**
   * Whether the header has spaces after its separators, in which case unquoted cells are trimmed.
   */
  private boolean trimCells;

  private long line = 1;
  private long startLine;

  CsvItemParser(BufferedReader text, Set<String> ignored) throws IOException {
    this.text = text;
    this.ignored = ignored;
    readHeader();
  }

  @Override
  public long line() {
    return startLine;
  }

  @Override
  public boolean oneItemPerLine() {
    return true;
  }

  private void readHeader() throws IOException {
    SortedMap<Long, String> above = new TreeMap<>();
    while (above.size() <= TITLE_LINES_MAX) {
      String header = readHeaderLine();
      if (header == null) {
        break;
      }
      for (char each : SEPARATORS) {
        List<String> found = split(header, each);
        if (found.contains("key") && found.contains("value")) {
          separator = each;
          trimCells = header.matches(".*[" + each + "] +[^ ].*");
          rejectRowsBeforeHeader(above);
          setColumns(found);
          return;
        }
      }
      if (!header.isBlank()) {
        above.put(startLine, header);
      }
    }
    Map.Entry<Long, String> first = above.isEmpty() ? Map.entry(1L, "") : above.firstEntry();
    throw new InvalidItemException(
        first.getKey(),
        "is neither an object like {\"key\":\"a\",\"value\":\"b\"} nor a table header"
            + " with the columns 'key' and 'value': "
            + excerpt(first.getValue()));
  }

  /** Reads a line of bounded length. Returns null at the end of the input. */
  private @Nullable String readHeaderLine() throws IOException {
    startLine = line;
    StringBuilder header = new StringBuilder();
    for (int c = consumeLineEnd(text.read()); c != '\n'; c = consumeLineEnd(text.read())) {
      if (c == END) {
        return header.isEmpty() ? null : header.toString();
      }
      if (header.length() == HEADER_CHARS_MAX) {
        throw new InvalidItemException(
            line, "is too long for a header. The table must start with the header 'key,value'");
      }
      header.append((char) c);
    }
    return header.toString();
  }

  /** Splits a header line into trimmed, unquoted, lowercase names. */
  private static List<String> split(String line, char separator) {
    return Arrays.stream(line.split("[" + separator + "]", -1))
        .map(cell -> cell.strip().replaceAll("^\"(.*)\"$", "$1").strip().toLowerCase(Locale.ROOT))
        .toList();
  }

  /** Rejects data rows above the header, which would be silently lost. Titles are allowed. */
  private void rejectRowsBeforeHeader(SortedMap<Long, String> above) {
    for (Map.Entry<Long, String> entry : above.entrySet()) {
      String row = entry.getValue();
      boolean declares = row.strip().toLowerCase(Locale.ROOT).startsWith("sep=");
      long cells = split(row, separator).stream().filter(cell -> !cell.isEmpty()).count();
      if (cells > 1 && !declares) {
        throw new InvalidItemException(
            entry.getKey(),
            "precedes the header on line "
                + startLine
                + " and would not be loaded: "
                + excerpt(row));
      }
    }
  }

  private void setColumns(List<String> header) {
    for (String name : header) {
      boolean wanted = name.equals("key") || name.equals("value");
      if (wanted && names.contains(name)) {
        throw new InvalidItemException(startLine, "contains the column " + name + " twice");
      }
      if (!wanted && !name.isEmpty() && !name.equals("revision") && !isIgnored(name)) {
        throw new InvalidItemException(
            startLine,
            "has the unknown column \""
                + name
                + "\". Keep only the columns 'key' and 'value', or pass --ignore "
                + name);
      }
      names.add(name);
    }
  }

  private boolean isIgnored(String name) {
    return ignored.stream().anyMatch(name::equalsIgnoreCase);
  }

  @Override
  public @Nullable Item next() throws IOException {
    List<String> cells = new ArrayList<>();
    do {
      cells.clear();
      startLine = line;
      if (!readRow(cells)) {
        return null;
      }
    } while (cells.stream().allMatch(String::isBlank));
    for (int i = 0; i < cells.size(); i++) {
      if (i < names.size() && names.get(i).isEmpty() && !cells.get(i).isBlank()) {
        throw new InvalidItemException(
            startLine,
            "has %s in column %s, which has no name. Remove the column, or name it and pass --ignore"
                .formatted(excerpt(cells.get(i)), i + 1));
      }
      if (i >= names.size() && !cells.get(i).isBlank()) {
        throw new InvalidItemException(
            startLine,
            "has more cells than the header: "
                + excerpt(cells.get(i))
                + " is an extra value. Quote values that contain the separator");
      }
    }
    if (repeatsHeader(cells)) {
      throw new InvalidItemException(
          startLine, "repeats the header. Remove it if two files were concatenated");
    }
    int key = names.indexOf("key");
    int value = names.indexOf("value");
    if (cells.size() <= Math.max(key, value)) {
      throw new InvalidItemException(
          startLine, "has " + cells.size() + " of the " + names.size() + " expected cells");
    }
    if (cells.get(key).isEmpty()) {
      throw new InvalidItemException(startLine, "has a value without a key");
    }
    return new Item(cells.get(key), cells.get(value), 0);
  }

  private boolean repeatsHeader(List<String> cells) {
    // If two files were concatenated, the second header may start with a byte-order mark followed
    // by a quote.
    return IntStream.range(0, Math.min(cells.size(), names.size()))
        .allMatch(i -> {
          String cell = cells.get(i);
          String name = cell.startsWith("\uFEFF") ? cell.substring(1).replace("\"", "") : cell;
          return name.strip().equalsIgnoreCase(names.get(i));
        });
  }

  /** Reads one row. Returns false at the end of the input. */
  private boolean readRow(List<String> cells) throws IOException {
    int end = separator;
    while (end == separator) {
      StringBuilder cell = new StringBuilder();
      end = readCell(cell);
      if (end == END && cells.isEmpty() && cell.isEmpty()) {
        return false;
      }
      if (cells.size() == ROW_CELLS_MAX) {
        throw new InvalidItemException(
            startLine, "has too many cells. Write each key on its own line");
      }
      cells.add(cell.toString());
    }
    return true;
  }

  /**
   * Reads a cell and returns its terminator: the separator, {@code \n} for any line break, or -1 at
   * the end of the input.
   */
  private int readCell(StringBuilder cell) throws IOException {
    int c = text.read();
    while (c == ' ') {
      append(cell, c, line);
      c = text.read();
    }
    if (c == '"') {
      cell.setLength(0);
      return readQuoted(cell);
    }
    while (c != separator && c != '\n' && c != '\r' && c != END) {
      append(cell, c, line);
      c = text.read();
    }
    if (trimCells) {
      String stripped = cell.toString().strip();
      cell.setLength(0);
      cell.append(stripped);
    }
    return consumeLineEnd(c);
  }

  private int readQuoted(StringBuilder cell) throws IOException {
    long opened = line;
    while (true) {
      int c = text.read();
      if (c == '"') {
        text.mark(1);
        if (text.read() != '"') {
          text.reset();
          return readAfterClosingQuote();
        }
      } else if (c == END) {
        throw new InvalidItemException(opened, "opens a quote that is never closed");
      } else if (c == '\n') {
        line++;
      }
      append(cell, c, opened);
    }
  }

  private int readAfterClosingQuote() throws IOException {
    int c = text.read();
    while (c == ' ') {
      c = text.read();
    }
    if (c != separator && c != '\n' && c != '\r' && c != END) {
      throw new InvalidItemException(
          line,
          "has text after a closing quote. Escape a quote by doubling it, as in \"5\"\" pipe\"");
    }
    return consumeLineEnd(c);
  }

  private int consumeLineEnd(int c) throws IOException {
    if (c != '\n' && c != '\r') {
      return c;
    }
    line++;
    if (c == '\r') {
      text.mark(1);
      if (text.read() != '\n') {
        text.reset();
      }
    }
    return '\n';
  }

  private static void append(StringBuilder cell, int c, long opened) {
    if (cell.length() >= CELL_CHARS_MAX) {
      throw new InvalidItemException(
          opened,
          "has a cell that exceeds the maximum value size. Check for a missing closing quote");
    }
    cell.append((char) c);
  }

  private static String excerpt(String text) {
    return '"' + (text.length() > 60 ? text.substring(0, 60) + "…" : text) + '"';
  }

  @Override
  public void close() throws IOException {
    text.close();
  }
}
