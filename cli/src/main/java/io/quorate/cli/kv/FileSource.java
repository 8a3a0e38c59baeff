// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.kv;

import io.quorate.bench.FileErrors;
import io.quorate.cli.support.CommandException;
import io.quorate.core.log.Checksums;
import io.quorate.node.config.TextFiles;
import io.quorate.samples.kv.KvResult.Item;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Set;
import org.apache.commons.io.IOUtils;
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
   * @param encoding the encoding if the file has no byte-order mark
   * @param ignored the fields or columns to skip
   */
  record ParseOptions(String name, Charset encoding, Set<String> ignored) {}

  /** Thrown for an invalid item. {@link #getMessage} starts with the line number. */
  static final class InvalidItemException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    InvalidItemException(long line, String what) {
      super("line " + line + " " + what, null, false, false);
    }
  }

  /** An item reader that tracks line numbers. */
  interface ItemParser extends Closeable {
    /** Returns the next item, or null at the end. */
    @Nullable Item next() throws IOException;

    /** Returns the line on which the last item read starts. */
    long line();

    /** Returns true if no line so far contains more than one item. */
    default boolean oneItemPerLine() {
      return true;
    }
  }

  /**
   * Reads the whole file to validate and count its items and to derive the load's ID from its
   * content.
   *
   * @throws CommandException if the file cannot be read or contains an invalid item
   */
  static FileSource check(Path file, ParseOptions options) {
    try {
      MessageDigest sha256 = Checksums.sha256();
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
      // Groups store the progress under this ID. Without the suffix, it may be a count of lines.
      String id =
          HexFormat.of().formatHex(sha256.digest(), 0, 16) + (oneItemPerLine ? "" : " items");
      return new FileSource(file, options, id, count, largest);
    } catch (CharacterCodingException e) {
      throw CommandException.usageError(
          ("%s is not %s text. Save it as CSV or JSON in UTF-8, or pass its encoding, such as"
                  + " --encoding windows-1252 or --encoding UTF-16LE")
              .formatted(options.name, options.encoding));
    } catch (IOException e) {
      throw CommandException.usageError(
          "the file "
              + options.name
              + (Files.exists(file)
                  ? " cannot be read: " + FileErrors.reason(e)
                  : " does not exist"));
    }
  }

  @Override
  public void read(ItemSink sink) throws IOException, InterruptedException {
    try (ItemParser items = createParser(Files.newInputStream(file), options)) {
      Item item = items.next();
      for (long line = 1; item != null && sink.accept(line, item); line++) {
        item = items.next();
      }
    } catch (InvalidItemException | CharacterCodingException e) {
      throw CommandException.failed(options.name + " changed during the load: " + e.getMessage());
    }
  }

  /** Detects the format: JSON starts with a brace or a bracket, and a table header does not. */
  private static ItemParser createParser(InputStream in, ParseOptions options) throws IOException {
    BufferedReader text = new BufferedReader(TextFiles.open(in, options.encoding));
    char[] buffer = new char[LOOK_AHEAD];
    text.mark(LOOK_AHEAD + 1);
    String start = new String(buffer, 0, IOUtils.read(text, buffer)).stripLeading();
    text.reset();
    // UTF-16 without a byte-order mark can be valid UTF-8, with a NUL beside each letter.
    if (start.indexOf('\0') >= 0) {
      throw new CharacterCodingException();
    }
    return start.isEmpty() || start.startsWith("{") || start.startsWith("[")
        ? new JsonItemParser(text, options.ignored)
        : new CsvItemParser(text, options.ignored);
  }
}
