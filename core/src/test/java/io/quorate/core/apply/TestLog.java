// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import io.quorate.api.SessionOptions.Order;
import io.quorate.core.log.Bytes;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.CommandKind;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.log.Slab;
import io.quorate.core.session.Nonce;
import io.quorate.core.session.OpenSessionCommand;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Builds a log of consecutive, hash-chained entries. */
final class TestLog {
  final List<Entry> entries = new ArrayList<>();
  long epoch = 1;
  long timeNanos = 1_000_000;

  /** Whether entries are written as by b337d15d9, whose commands are not atomic. */
  boolean released;

  private Slab.Writer slab = new Slab.Writer(64);
  private ChainHash hash = ChainHash.ROOT;
  private long nextIndex = 1;

  /** Returns the index of the next command. */
  long nextIndex() {
    return nextIndex + slab.count();
  }

  TestLog add(CommandKind kind, long session, long sequence, long acknowledged, byte[] payload) {
    slab.append(kind, session, sequence, acknowledged, payload, 0, payload.length);
    return this;
  }

  TestLog add(CommandKind kind, byte[] payload) {
    return add(kind, 0, 0, 0, payload);
  }

  TestLog openSession(long nonce, long ttlNanos) {
    var request = new OpenSessionCommand(new Nonce(1, nonce), Order.SUBMISSION, ttlNanos);
    return add(CommandKind.OPEN_SESSION, request.encode());
  }

  TestLog plain(String text) {
    return add(CommandKind.PLAIN, text.getBytes(StandardCharsets.UTF_8));
  }

  TestLog command(long session, long sequence, long acknowledged, String text) {
    byte[] payload = text.getBytes(StandardCharsets.UTF_8);
    return add(CommandKind.SESSION, session, sequence, acknowledged, payload);
  }

  /** Encodes the commands added since the last entry as a new entry. */
  Entry seal() {
    byte[] frame = slab.frame();
    for (int at = Entry.HEADER_BYTES; released && at < frame.length; ) {
      frame[at + 3] = 0;
      at += Slab.RECORD_HEADER_BYTES + Bytes.getInt(frame, at + 4);
    }
    Entry entry =
        Entry.seal(
            frame,
            EntryKind.COMMANDS,
            entries.size() + 1,
            epoch,
            nextIndex,
            slab.count(),
            timeNanos,
            hash);
    slab = new Slab.Writer(64);
    return append(entry);
  }

  Entry control(EntryKind kind, byte[] body) {
    return append(Entry.control(kind, entries.size() + 1, epoch, nextIndex, timeNanos, hash, body));
  }

  private Entry append(Entry entry) {
    entries.add(entry);
    hash = entry.hash();
    nextIndex = entry.lastIndex() + 1;
    timeNanos = entry.timeFloorNanos();
    return entry;
  }
}
