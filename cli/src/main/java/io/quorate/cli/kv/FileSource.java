// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.kv;

import io.quorate.cli.support.CommandFailure;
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
 * Keys and values in a file: JSON objects, or a table with a header.
 *
 * @param file is read as often as it is opened
 * @param form how it is read
 * @param id see {@link LoadSource#id}
 * @param count see {@link LoadSource#count}
 * @param largest see {@link LoadSource#largest}
 */
record FileSource(Path file, Form form, String id, long count, Largest largest)
    implements LoadSource {
  private static final int LOOK_AHEAD = 1 << 16;

  /** As long as the name of a load. */
  private static final String ID = "0".repeat(32);

  /**
   * What a file does not say itself.
   *
   * @param name how messages call it
   * @param encoding of a file without a byte-order mark; null: UTF-8
   * @param ignored names of fields and columns that are not wanted
   */
  record Form(String name, @Nullable Charset encoding, Set<String> ignored) {}

  /** An item that cannot be loaded as it is; {@link #getMessage} begins with the line. */
  static final class WrongItem extends RuntimeException {
    private static final long serialVersionUID = 1L;

    WrongItem(long line, String what) {
      super("line " + line + " " + what, null, false, false);
    }
  }

  /** Reads items that know their lines. */
  interface Items extends Lines {
    /** Line in which the last item begins. */
    long line();

    /** Whether each item has a line of its own, as all had to in earlier releases. */
    boolean eachOnItsLine();
  }

  /**
   * Reads the whole file once: checks every item, counts, and names the load by its content.
   *
   * @throws CommandFailure the file cannot be read, or something in it could not be loaded as it is
   */
  static FileSource check(Path file, Form form) {
    try {
      MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
      long count = 0;
      Largest largest = Largest.NONE;
      boolean eachOnItsLine;
      try (InputStream in = new DigestInputStream(Files.newInputStream(file), sha256);
          Items items = items(in, form)) {
        for (Item item = items.next(); item != null; item = items.next()) {
          count++;
          largest = largest.or(ID, count, item, () -> form.name + ", line " + items.line());
        }
        eachOnItsLine = items.eachOnItsLine();
      } catch (WrongItem e) {
        throw CommandFailure.wrongUse(form.name + ", " + e.getMessage());
      }
      // Where an earlier release counted lines, it must not be asked how many items it had.
      String id =
          HexFormat.of().formatHex(sha256.digest(), 0, 16) + (eachOnItsLine ? "" : " items");
      return new FileSource(file, form, id, count, largest);
    } catch (IOException e) {
      throw CommandFailure.wrongUse(
          "the file " + form.name + (Files.exists(file) ? " cannot be read" : " does not exist"));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }

  @Override
  public Lines open() throws IOException {
    Items items = items(Files.newInputStream(file), form);
    return new Lines() {
      @Override
      public @Nullable Item next() throws IOException {
        try {
          return items.next();
        } catch (WrongItem e) {
          throw CommandFailure.failed(
              form.name + " was changed while it was loaded: " + e.getMessage());
        }
      }

      @Override
      public void close() throws IOException {
        items.close();
      }
    };
  }

  /** JSON begins with a brace or a bracket, and no header does. */
  private static Items items(InputStream in, Form form) throws IOException {
    BufferedReader text =
        new BufferedReader(
            TextFiles.open(
                in,
                form.name,
                form.encoding,
                "save the file as UTF-8, or name its encoding, as in --encoding windows-1252"),
            LOOK_AHEAD);
    text.mark(LOOK_AHEAD);
    int first = text.read();
    for (int i = 1; i < LOOK_AHEAD && first >= 0 && Character.isWhitespace(first); i++) {
      first = text.read();
    }
    text.reset();
    return first < 0 || first == '{' || first == '[' || Character.isWhitespace(first)
        ? new JsonItems(text, form.ignored)
        : new TableItems(text, form.ignored);
  }
}
