// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.kv;

import io.quorate.api.watch.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The result of a command or query. A revision is the index of the command that made a change. */
public sealed interface KvResult {

  /** A key with its value and the revision that set it. */
  record Item(String key, String value, long revision) {}

  /** A change to one key. The {@code value} is empty if the key was removed. */
  record Change(long revision, String key, Optional<String> value) {
    /** Decodes an event published by the store. The event's index becomes the revision. */
    public static Change of(Event event) {
      WireReader in = new WireReader(event.payload());
      Change change = new Change(event.index(), in.text(), in.optionalText());
      in.end();
      return change;
    }

    byte[] event() {
      return new WireWriter().text(key).optionalText(value).toBytes();
    }
  }

  /** The result of a put or delete. {@code existed} is true if the key had a value before. */
  record Written(long revision, boolean existed) implements KvResult {}

  /** The result of a compare-and-set. {@code current} is the value after the command. */
  record Swap(boolean swapped, long revision, Optional<String> current) implements KvResult {}

  /** The new value after an increment. */
  record Sum(long revision, long value) implements KvResult {}

  /**
   * The result of a load command. {@code repeated} is true if the line had already been applied.
   */
  record Loaded(long line, boolean repeated) implements KvResult {}

  /** A rejection with a one-sentence reason. The request had no effect. */
  record Refused(String why) implements KvResult {}

  /** The requested item, if it exists. */
  record Found(Optional<Item> item) implements KvResult {}

  /** A page of items in ascending key order. {@code more} is true if further keys follow. */
  record Page(List<Item> items, boolean more) implements KvResult {}

  /**
   * A page of changes, oldest first.
   *
   * @param upTo the revision to pass as {@code since} in the next query
   * @param last the revision of the last command that the responding replica has applied
   * @param lost true if changes after the requested revision were evicted, or a recovery has undone
   *     that revision; the caller must then read the keys again
   */
  record Changes(List<Change> changes, long upTo, long last, boolean lost) implements KvResult {}

  /** The number of lines of a bulk load that have been applied. */
  record Progress(long lines) implements KvResult {}

  /** Encodes a result deterministically. */
  static byte[] encode(KvResult result) {
    WireWriter out = new WireWriter();
    switch (result) {
      case Written written -> out.kind(1).number(written.revision()).flag(written.existed());
      case Swap swap ->
          out.kind(2).flag(swap.swapped()).number(swap.revision()).optionalText(swap.current());
      case Sum number -> out.kind(3).number(number.revision()).number(number.value());
      case Loaded loaded -> out.kind(4).number(loaded.line()).flag(loaded.repeated());
      case Refused refused -> out.kind(5).text(refused.why());
      case Found found -> {
        out.kind(6).flag(found.item().isPresent());
        found.item().ifPresent(item -> write(item, out));
      }
      case Page page -> {
        out.kind(7).flag(page.more()).number(page.items().size());
        page.items().forEach(item -> write(item, out));
      }
      case Changes changes -> {
        out.kind(8).number(changes.upTo()).number(changes.last()).flag(changes.lost());
        out.number(changes.changes().size());
        changes.changes().forEach(change -> write(change, out));
      }
      case Progress progress -> out.kind(9).number(progress.lines());
    }
    return out.toBytes();
  }

  /** Decodes a result. Throws {@link IllegalArgumentException} if the input is malformed. */
  static KvResult decode(byte[] bytes) {
    WireReader in = new WireReader(bytes);
    int kind = in.kind();
    KvResult result =
        switch (kind) {
          case 1 -> new Written(in.number(), in.flag());
          case 2 -> new Swap(in.flag(), in.number(), in.optionalText());
          case 3 -> new Sum(in.number(), in.number());
          case 4 -> new Loaded(in.number(), in.flag());
          case 5 -> new Refused(in.text());
          case 6 -> new Found(in.flag() ? Optional.of(readItem(in)) : Optional.empty());
          case 7 -> readPage(in);
          case 8 -> readChanges(in);
          case 9 -> new Progress(in.number());
          default -> throw new IllegalArgumentException("result kind " + kind + " is unknown");
        };
    in.end();
    return result;
  }

  private static void write(Item item, WireWriter out) {
    out.text(item.key()).text(item.value()).number(item.revision());
  }

  private static void write(Change change, WireWriter out) {
    out.number(change.revision()).text(change.key()).optionalText(change.value());
  }

  private static Item readItem(WireReader in) {
    return new Item(in.text(), in.text(), in.number());
  }

  private static Page readPage(WireReader in) {
    boolean more = in.flag();
    List<Item> items = new ArrayList<>();
    for (int left = in.count(); left > 0; left--) {
      items.add(readItem(in));
    }
    return new Page(items, more);
  }

  private static Changes readChanges(WireReader in) {
    long upTo = in.number();
    long last = in.number();
    boolean lost = in.flag();
    List<Change> changes = new ArrayList<>();
    for (int left = in.count(); left > 0; left--) {
      changes.add(new Change(in.number(), in.text(), in.optionalText()));
    }
    return new Changes(changes, upTo, last, lost);
  }
}
