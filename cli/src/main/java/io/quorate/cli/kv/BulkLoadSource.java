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

/** A source of keys and values to load, in a repeatable order. */
interface BulkLoadSource {
  /**
   * An upper bound on the length of a value. A longer value would exceed even the highest allowed
   * {@code limits.command}.
   */
  int VALUE_LENGTH_MAX = 1 << 24;

  /** Receives items, whose revisions are not used. */
  interface ItemSink {
    /** Returns false to stop. Lines count the items from 1. */
    boolean accept(long line, Item item) throws InterruptedException;
  }

  /** Returns the ID of this bulk load. The same input always produces the same ID. */
  String id();

  /** Returns the number of items. */
  long count();

  /** Returns the largest command in the load. */
  LargestItem largest();

  /**
   * The largest command of a bulk load, which is checked against the group's command size limit.
   *
   * @param bytes its encoded size
   * @param location the origin of its value, for error messages
   */
  record LargestItem(int bytes, String location) {
    static final LargestItem NONE = new LargestItem(0, "");

    /** Returns the larger of this command and the one for the given item. */
    LargestItem max(String load, long line, Item item, Supplier<String> itemLocation) {
      long chars = (long) item.key().length() + item.value().length();
      if (chars * 3 + 64 <= bytes) {
        return this;
      }
      int size = KvCommand.encode(new LoadLine(load, line, item.key(), item.value())).length;
      return size > bytes ? new LargestItem(size, itemLocation.get()) : this;
    }
  }

  /** Passes the items to a sink, starting with the first. */
  void read(ItemSink sink) throws IOException, InterruptedException;

  /** A source of generated keys and values. */
  record GeneratedSource(long count, int valueBytes, String prefix) implements BulkLoadSource {
    @Override
    public String id() {
      return "generated " + prefix + " " + count + " x " + valueBytes;
    }

    @Override
    public LargestItem largest() {
      Item any = new Item(prefix + "000000000", "a".repeat(valueBytes), 0);
      return LargestItem.NONE.max(
          id(), count, any, () -> "--value-size " + new DataSize(valueBytes));
    }

    @Override
    public void read(ItemSink sink) throws InterruptedException {
      SplittableRandom random = new SplittableRandom(1);
      for (long line = 1; line <= count; line++) {
        StringBuilder value = new StringBuilder(valueBytes);
        while (value.length() < valueBytes) {
          value.append((char) ('a' + random.nextInt(26)));
        }
        String key = String.format(Locale.ROOT, "%s%09d", prefix, line);
        if (!sink.accept(line, new Item(key, value.toString(), 0))) {
          return;
        }
      }
    }
  }
}
