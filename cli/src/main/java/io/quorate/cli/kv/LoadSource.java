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

/** A source of keys and values to load, in a repeatable order. */
interface LoadSource {

  /** A sequential reader of items. */
  interface Lines extends AutoCloseable {
    /** Returns the next item, or null at the end. Its revision is not used. */
    @Nullable Item next() throws IOException;

    @Override
    void close() throws IOException;
  }

  /** Returns the load's ID, which is the same for the same input. */
  String id();

  /** Returns the number of items. */
  long count();

  /** Returns the largest command in the load. */
  Largest largest();

  /**
   * The command that is most likely to exceed the group's size limit.
   *
   * @param bytes its encoded size
   * @param whence the origin of its value, for error messages
   */
  record Largest(int bytes, String whence) {
    static final Largest NONE = new Largest(0, "");

    /** Returns the larger of this command and the one for the given item. */
    Largest or(String load, long line, Item item, Supplier<String> place) {
      long lettersMax = (long) item.key().length() + item.value().length();
      if (lettersMax * 3 + 64 <= bytes) {
        return this;
      }
      int size = KvCommand.encode(new LoadLine(load, line, item.key(), item.value())).length;
      return size > bytes ? new Largest(size, place.get()) : this;
    }
  }

  /** Opens a reader at the first item. */
  Lines open() throws IOException;

  /** A source of generated keys and values. */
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
