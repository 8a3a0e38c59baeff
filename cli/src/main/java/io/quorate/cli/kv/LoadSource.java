// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.kv;

import io.quorate.node.config.DataSize;
import io.quorate.samples.kv.KvCommand;
import io.quorate.samples.kv.KvCommand.LoadLine;
import io.quorate.samples.kv.KvResult.Item;
import java.io.IOException;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Keys and values to load, in an order that is the same each time. */
interface LoadSource {

  /** Reads one after the other. */
  interface Lines extends AutoCloseable {
    /** The next key and value; null after the last. The revision is not used. */
    @Nullable Item next() throws IOException;

    @Override
    void close() throws IOException;
  }

  /** Name of the load: the same for the same keys and values in the same order. */
  String id();

  /** How many there are. */
  long count();

  /** The largest of the commands that make up the load. */
  Largest largest();

  /**
   * A command of a load that a group may find too large.
   *
   * @param bytes of it
   * @param whence where its value comes from, as messages say it
   */
  record Largest(int bytes, String whence) {
    static final Largest NONE = new Largest(0, "");

    /** The larger of this and of the command that an item makes. */
    Largest or(String load, long line, Item item, Supplier<String> place) {
      long lettersMax = (long) item.key().length() + item.value().length();
      if (lettersMax * 3 + 64 <= bytes) {
        return this;
      }
      int size = KvCommand.encode(new LoadLine(load, line, item.key(), item.value())).length;
      return size > bytes ? new Largest(size, place.get()) : this;
    }
  }

  /** Begins from the first. */
  Lines open() throws IOException;

  /** A made-up load. */
  record Generated(long count, int valueBytes, String prefix) implements LoadSource {
    @Override
    public String id() {
      return "generated " + prefix + " " + count + " x " + valueBytes;
    }

    @Override
    public Largest largest() {
      Item any = new Item(prefix + "000000000", "a".repeat(valueBytes), 0);
      return Largest.NONE.or(id(), count, any, () -> "--value-size " + new DataSize(valueBytes));
    }

    @Override
    public Lines open() {
      SplittableRandom random = new SplittableRandom(1);
      return new Lines() {
        private long made;

        @Override
        public @Nullable Item next() {
          if (made == count) {
            return null;
          }
          StringBuilder value = new StringBuilder(valueBytes);
          while (value.length() < valueBytes) {
            value.append((char) ('a' + random.nextInt(26)));
          }
          return new Item(
              String.format(Locale.ROOT, "%s%09d", prefix, ++made), value.toString(), 0);
        }

        @Override
        public void close() {}
      };
    }
  }
}
