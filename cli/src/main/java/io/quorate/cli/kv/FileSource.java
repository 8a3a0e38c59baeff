// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.kv;

import io.quorate.bench.FileErrors;
import io.quorate.cli.support.CommandException;
import io.quorate.node.config.TextFiles;
import io.quorate.samples.kv.KvResult.Item;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads keys and values from a file of JSON objects or from a table with a header.
 *
 * @param file the file, which is read again each time the source is opened
 * @param options the parsing options
 * @param id see {@link BulkLoadSource#id}
 * @param count see {@link BulkLoadSource#count}
 * @param largest see {@link BulkLoadSource#largest}
 */
record FileSource(Path file, ParseOptions options, String id, long count, LargestItem largest)
    implements BulkLoadSource {
  private static final int LOOK_AHEAD = 1 << 16;

  /** A placeholder for the load's ID, used to estimate command sizes before the ID is known. */
  private static final String ID = "0".repeat(32);

  /**
   * Options for parsing a file.
   *
   * @param name the file's name in error messages
   * @param encoding the encoding if the file has no byte-order mark, or null for UTF-8
   * @param ignored the fields or columns to skip
   */
  record ParseOptions(String name, @Nullable Charset encoding, Set<String> ignored) {}

  /** Thrown for an invalid item. {@link #getMessage} starts with the line number. */
  static final class InvalidItemException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    InvalidItemException(long line, String what) {
      super("line " + line + " " + what, null, false, false);
    }
  }

  /** An item reader that tracks line numbers. */
  interface ItemParser extends ItemReader {
    /** Returns the line on which the last item read starts. */
    long line();

    /**
     * Returns true if no line contains more than one item. Earlier releases supported only this
     * layout.
     */
    boolean oneItemPerLine();
  }

  /**
   * Reads the whole file to validate and count its items and to derive the load's ID from its
   * content.
   *
   * @throws CommandException if the file cannot be read or contains an invalid item
   */
  static FileSource check(Path file, ParseOptions options) {
    try {
      MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
      long count = 0;
      LargestItem largest = LargestItem.NONE;
      boolean oneItemPerLine;
      try (InputStream in = new DigestInputStream(Files.newInputStream(file), sha256);
          ItemParser items = createParser(in, options)) {
        for (Item item = items.next(); item != null; item = items.next()) {
          count++;
          largest = largest.max(ID, count, item, () -> options.name + ", line " + items.line());
        }
        oneItemPerLine = items.oneItemPerLine();
      } catch (InvalidItemException e) {
        throw CommandException.usageError(options.name + ", " + e.getMessage());
      }
      // Earlier releases recorded the progress of a load as a line count. If a line contains
      // several items, use a different load ID so that a stored line count is not mistaken for an
      // item count.
      String id =
          HexFormat.of().formatHex(sha256.digest(), 0, 16) + (oneItemPerLine ? "" : " items");
      return new FileSource(file, options, id, count, largest);
    } catch (IOException e) {
      throw CommandException.usageError(
          "the file "
              + options.name
              + (Files.exists(file)
                  ? " cannot be read: " + FileErrors.reason(e)
                  : " does not exist"));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("SHA-256 is not available", e);
    }
  }

  @Override
  public ItemReader open() throws IOException {
    ItemParser items = createParser(Files.newInputStream(file), options);
    return new ItemReader() {
      @Override
      public @Nullable Item next() throws IOException {
        try {
          return items.next();
        } catch (InvalidItemException e) {
          throw CommandException.failed(
              options.name + " changed during the load: " + e.getMessage());
        }
      }

      @Override
      public void close() throws IOException {
        items.close();
      }
    };
  }

  /** Detects the format: JSON starts with a brace or a bracket, and a table header does not. */
  private static ItemParser createParser(InputStream in, ParseOptions options) throws IOException {
    BufferedReader text =
        new BufferedReader(
            TextFiles.open(
                in,
                options.name,
                options.encoding,
                "save the file as UTF-8, or pass its encoding, such as --encoding windows-1252"),
            LOOK_AHEAD);
    text.mark(LOOK_AHEAD);
    int first = text.read();
    for (int i = 1; i < LOOK_AHEAD && first >= 0 && Character.isWhitespace(first); i++) {
      first = text.read();
    }
    text.reset();
    return first < 0 || first == '{' || first == '[' || Character.isWhitespace(first)
        ? new JsonItemParser(text, options.ignored)
        : new CsvItemParser(text, options.ignored);
  }
}
