// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.kv;

import io.quorate.cli.kv.FileSource.InvalidItemException;
import io.quorate.cli.kv.FileSource.ItemParser;
import io.quorate.samples.kv.KvResult.Item;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.apache.commons.csv.CSVException;
import org.apache.commons.csv.CSVFormat;
import org.apache.commons.csv.CSVParser;
import org.apache.commons.csv.CSVRecord;
import org.apache.commons.io.input.ProxyReader;
import org.jspecify.annotations.Nullable;

/**
 * Reads a table with {@code key} and {@code value} columns (RFC 4180). The header determines the
 * separator.
 */
final class CsvItemParser implements ItemParser {
  private static final List<Character> SEPARATORS = List.of(',', ';', '\t');

  /** Leaves room for the largest value, even if it consists of doubled quotes. */
  private static final long ROW_CHARS_MAX = 2L * BulkLoadSource.VALUE_LENGTH_MAX;

  private final long headerLine;
  private final List<String> names;
  private final CSVParser parser;
  private final Iterator<CSVRecord> rows;
  private long startLine = 1;
  private long rowChars;

  CsvItemParser(Reader input, Set<String> ignored) throws IOException {
    BufferedReader text = new BufferedReader(new RowLimit(input));
    String header = text.readLine();
    while (header != null && header.matches("[,;\\s]*")) {
      startLine++;
      header = text.readLine();
    }
    header = header == null ? "" : header;
    headerLine = startLine;
    char separator = findSeparator(header);
    names = columnNames(header, separator);
    checkColumns(ignored);
    boolean padded = header.matches(".*" + separator + " +[^ ].*");
    parser = format(separator, padded).parse(text);
    rows = parser.iterator();
  }

  private static CSVFormat format(char separator, boolean trim) {
    return CSVFormat.RFC4180
        .builder()
        .setDelimiter(separator)
        .setIgnoreSurroundingSpaces(trim)
        .get();
  }

  private char findSeparator(String header) throws IOException {
    for (char separator : SEPARATORS) {
      if (columnNames(header, separator).containsAll(List.of("key", "value"))) {
        return separator;
      }
    }
    throw invalid(
        "is neither an object like {\"key\":\"a\",\"value\":\"b\"} nor a table header: "
            + excerpt(header)
            + ". Start a table with the columns 'key' and 'value', separated by a comma, a"
            + " semicolon or a tab. Remove any title or comment before the data");
  }

  private static List<String> columnNames(String header, char separator) throws IOException {
    try (CSVParser line = CSVParser.parse(header, format(separator, true))) {
      return line.stream().flatMap(CSVRecord::stream).map(CsvItemParser::columnName).toList();
    } catch (UncheckedIOException e) {
      return List.of(); // The quotes do not fit this separator.
    }
  }

  private static String columnName(String cell) {
    return cell.strip().toLowerCase(Locale.ROOT);
  }

  private void checkColumns(Set<String> ignored) {
    for (String name : names) {
      if (name.equals("key") || name.equals("value")) {
        if (names.indexOf(name) != names.lastIndexOf(name)) {
          throw invalid("contains the column " + name + " twice");
        }
      } else if (!name.isEmpty()
          && !name.equals("revision")
          && ignored.stream().noneMatch(name::equalsIgnoreCase)) {
        throw invalid(
            ("has the unknown column \"%s\". Keep only the columns 'key' and 'value', or pass"
                    + " --ignore %s")
                .formatted(name, name));
      }
    }
  }

  @Override
  public long line() {
    return startLine;
  }

  @Override
  public @Nullable Item next() throws IOException {
    for (CSVRecord row = readRow(); row != null; row = readRow()) {
      if (!row.stream().allMatch(String::isBlank)) {
        return toItem(row);
      }
    }
    return null;
  }

  private @Nullable CSVRecord readRow() throws IOException {
    startLine = headerLine + parser.getCurrentLineNumber() + 1;
    rowChars = 0;
    try {
      return rows.hasNext() ? rows.next() : null;
    } catch (UncheckedIOException e) {
      if (e.getCause() instanceof CSVException) {
        throw invalid(
            "has an unclosed quote, or text after a closing quote. Escape a quote by doubling it,"
                + " as in \"5\"\" pipe\"");
      }
      throw e.getCause();
    }
  }

  private Item toItem(CSVRecord row) {
    for (int i = 0; i < row.size(); i++) {
      if (row.get(i).indexOf('\0') >= 0) {
        throw invalid("contains a NUL character. Check whether the file is damaged");
      }
      if ((i >= names.size() || names.get(i).isEmpty()) && !row.get(i).isBlank()) {
        throw invalid(
            ("has %s in column %s, which has no name. Quote values that contain the separator, or"
                    + " name the column and pass --ignore")
                .formatted(excerpt(row.get(i)), i + 1));
      }
    }
    int keyColumn = names.indexOf("key");
    int valueColumn = names.indexOf("value");
    if (row.size() <= Math.max(keyColumn, valueColumn)) {
      throw invalid("has " + row.size() + " of the " + names.size() + " expected cells");
    }
    if (row.get(keyColumn).isEmpty()) {
      throw invalid("has a value without a key");
    }
    if (repeatsHeader(row)) {
      throw invalid("repeats the header. Remove it if two files were concatenated");
    }
    return new Item(row.get(keyColumn), row.get(valueColumn), 0);
  }

  private boolean repeatsHeader(CSVRecord row) {
    for (int i = 0; i < Math.min(row.size(), names.size()); i++) {
      // The byte-order mark of a second file turns the quotes after it into text.
      String cell = row.get(i);
      String name = cell.startsWith("\uFEFF") ? cell.substring(1).replace("\"", "") : cell;
      if (!columnName(name).equals(names.get(i))) {
        return false;
      }
    }
    return true;
  }

  private InvalidItemException invalid(String what) {
    return new InvalidItemException(startLine, what);
  }

  private static String excerpt(String text) {
    return '"' + (text.length() > 60 ? text.substring(0, 60) + "…" : text) + '"';
  }

  @Override
  public void close() throws IOException {
    parser.close();
  }

  /** Limits the length of a row. After an unclosed quote, the parser would keep the whole file. */
  private final class RowLimit extends ProxyReader {
    RowLimit(Reader input) {
      super(input);
    }

    @Override
    protected void afterRead(int count) {
      rowChars += count;
      if (rowChars > ROW_CHARS_MAX) {
        throw invalid("is too long. Check for a missing closing quote or line break");
      }
    }
  }
}
