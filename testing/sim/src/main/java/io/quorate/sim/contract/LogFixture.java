// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import io.quorate.core.log.ChainHash;
import io.quorate.core.log.CommandKind;
import io.quorate.core.log.DurableWrite;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.log.LogBase;
import io.quorate.core.log.Slab;
import io.quorate.core.log.SnapshotRef;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory log that generates valid entries, with consecutive slots and indexes, chained hashes
 * and monotonic consensus time. It also serves as the reference model for log stores.
 *
 * <p>This class is not thread-safe.
 */
public final class LogFixture {
  private static final long FIRST_TIME_NANOS = 1_700_000_000_000_000_000L;

  private final List<Entry> entries = new ArrayList<>();
  private final Random payloads;
  private LogBase base;
  private long baseNextIndex;
  private long baseTimeFloorNanos;
  private long lastToken;

  private LogFixture(LogBase base, long nextIndex, long timeFloorNanos, long seed) {
    this.base = base;
    this.baseNextIndex = nextIndex;
    this.baseTimeFloorNanos = timeFloorNanos;
    this.payloads = new Random(seed);
  }

  /** Returns an empty log that starts at slot 1. */
  public static LogFixture empty() {
    return new LogFixture(LogBase.EMPTY, 1, FIRST_TIME_NANOS, 1);
  }

  /** Returns an independent copy of this log that generates different payloads from now on. */
  public LogFixture fork() {
    LogFixture copy = new LogFixture(base, baseNextIndex, baseTimeFloorNanos, payloads.nextLong());
    copy.entries.addAll(entries);
    copy.lastToken = lastToken;
    return copy;
  }

  /** Appends an entry with one plain command per payload. */
  public Entry commands(long epoch, byte[]... commands) {
    Slab.Writer slab = new Slab.Writer(64);
    for (byte[] command : commands) {
      slab.append(CommandKind.PLAIN, 0, 0, 0, command, 0, command.length);
    }
    return add(
        Entry.seal(
            slab.frame(),
            EntryKind.COMMANDS,
            lastSlot() + 1,
            epoch,
            nextIndex(),
            commands.length,
            timeFloorNanos(),
            lastHash()));
  }

  /** Appends an entry with one plain command of random bytes. */
  public Entry random(long epoch, int payloadBytes) {
    byte[] payload = new byte[payloadBytes];
    payloads.nextBytes(payload);
    return commands(epoch, payload);
  }

  /** Appends {@code count} entries with one plain command of random bytes each. */
  public List<Entry> random(long epoch, int count, int payloadBytes) {
    List<Entry> added = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      added.add(random(epoch, payloadBytes));
    }
    return added;
  }

  /** Appends the first entry of a new leader. */
  public Entry takeover(long epoch) {
    return add(newControlEntry(EntryKind.TAKEOVER, epoch, new byte[0]));
  }

  /** Appends a configuration with the given text as its body. */
  public Entry configuration(long epoch, String text) {
    return add(
        newControlEntry(EntryKind.CONFIGURATION, epoch, text.getBytes(StandardCharsets.UTF_8)));
  }

  /** Removes all entries from {@code slot} onward. */
  public LogFixture truncateFrom(long slot) {
    while (!entries.isEmpty() && lastSlot() >= slot) {
      entries.removeLast();
    }
    return this;
  }

  /** Removes all entries up to and including {@code slot}, which must be in the log. */
  public LogFixture dropThrough(long slot) {
    while (base.slot() < slot) {
      Entry first = entries.removeFirst();
      base = new LogBase(first.slot(), first.epoch(), first.hash());
      baseNextIndex = first.lastIndex() + 1;
      baseTimeFloorNanos = first.timeFloorNanos();
    }
    return this;
  }

  /** Removes all entries and makes {@code snapshot} the new base. */
  public LogFixture reset(SnapshotRef snapshot) {
    entries.clear();
    base = snapshot.base();
    baseNextIndex = snapshot.lastIndex() + 1;
    baseTimeFloorNanos = snapshot.timeFloorNanos();
    return this;
  }

  /** Returns the position just before the first entry. */
  public LogBase base() {
    return base;
  }

  /** Returns the base of a log that starts after {@code slot}. */
  public LogBase baseAt(long slot) {
    if (slot == base.slot()) {
      return base;
    }
    Entry entry = entry(slot);
    return new LogBase(slot, entry.epoch(), entry.hash());
  }

  /** Returns a reference to a snapshot at {@code slot}, without size or checksum. */
  public SnapshotRef snapshotDraft(long slot) {
    Entry entry = entry(slot);
    byte[] configuration = new byte[0];
    for (Entry candidate : entries) {
      if (candidate.kind() == EntryKind.CONFIGURATION && candidate.slot() <= slot) {
        configuration = candidate.body();
      }
    }
    return new SnapshotRef(
        slot + "-" + entry.epoch() + "-" + Long.toHexString(entry.hash().high()),
        slot,
        entry.epoch(),
        entry.hash(),
        entry.lastIndex(),
        entry.timeFloorNanos(),
        configuration,
        0,
        new byte[32]);
  }

  /** Returns the entry at {@code slot}, which must be in the log. */
  public Entry entry(long slot) {
    return entries.get((int) (slot - base.slot() - 1));
  }

  /** Returns the entries in an inclusive range of slots. */
  public List<Entry> entries(long from, long through) {
    return List.copyOf(
        entries.subList((int) (from - base.slot() - 1), (int) (through - base.slot())));
  }

  /** Returns all entries in slot order. */
  public List<Entry> entries() {
    return List.copyOf(entries);
  }

  /** Returns the first slot, or {@code lastSlot() + 1} if the log is empty. */
  public long firstSlot() {
    return base.slot() + 1;
  }

  /** Returns the last slot, or the base slot if the log is empty. */
  public long lastSlot() {
    return base.slot() + entries.size();
  }

  /** Returns the chain hash of the last slot. */
  public ChainHash lastHash() {
    return entries.isEmpty() ? base.hash() : entries.getLast().hash();
  }

  /** Creates a write request with a new token. The write is not applied to this log. */
  public DurableWrite write(
      byte @Nullable [] hardState,
      long truncateFrom,
      @Nullable LogBase newBase,
      List<Entry> append) {
    lastToken++;
    return new DurableWrite(lastToken, hardState, truncateFrom, newBase, append);
  }

  /** Returns a write that appends the entries, without applying it to this log. */
  public DurableWrite append(List<Entry> append) {
    return write(null, 0, null, append);
  }

  private Entry newControlEntry(EntryKind kind, long epoch, byte[] body) {
    return Entry.control(
        kind, lastSlot() + 1, epoch, nextIndex(), timeFloorNanos(), lastHash(), body);
  }

  private Entry add(Entry entry) {
    entries.add(entry);
    return entry;
  }

  private long nextIndex() {
    return entries.isEmpty() ? baseNextIndex : entries.getLast().lastIndex() + 1;
  }

  private long timeFloorNanos() {
    return entries.isEmpty() ? baseTimeFloorNanos : entries.getLast().timeFloorNanos();
  }

  /** Returns a reference to a snapshot that ends with this entry. Its checksum is zero. */
  public static SnapshotRef snapshotAt(Entry last, byte[] configuration, long sizeBytes) {
    return new SnapshotRef(
        "s" + last.slot(),
        last.slot(),
        last.epoch(),
        last.hash(),
        last.lastIndex(),
        last.timeFloorNanos(),
        configuration,
        sizeBytes,
        new byte[32]);
  }
}
