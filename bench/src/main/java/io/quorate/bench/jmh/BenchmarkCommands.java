// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.jmh;

import io.quorate.core.log.Bytes;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.CommandKind;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.log.Slab;

/**
 * Builds the benchmarks' 256-byte session commands. Each command acknowledges the responses to all
 * earlier ones.
 */
final class BenchmarkCommands {
  /** The size of one command in bytes. */
  static final int BYTES = 256;

  /** The encoded size of one command in a log entry, in bytes. */
  static final int RECORD_BYTES = Slab.RECORD_HEADER_BYTES + BYTES;

  private static final int SESSION_OFFSET = 8;
  private static final int SEQUENCE_OFFSET = 16;
  private static final int ACKNOWLEDGED_OFFSET = 24;

  private BenchmarkCommands() {}

  /** Returns the payload of a command. */
  static byte[] payload() {
    byte[] payload = new byte[BYTES];
    for (int i = 0; i < BYTES; i++) {
      payload[i] = (byte) (i * 31);
    }
    return payload;
  }

  /**
   * Returns a buffer that contains {@code count} commands from session 1. Space is reserved for the
   * log entry header, which is not written yet.
   */
  static byte[] frame(int count, long firstSequence) {
    byte[] payload = payload();
    Slab.Writer slab = new Slab.Writer(count * RECORD_BYTES);
    for (int i = 0; i < count; i++) {
      long sequence = firstSequence + i;
      slab.append(CommandKind.SESSION, 1, sequence, sequence, payload, 0, BYTES);
    }
    return slab.frame();
  }

  /** Sets the session and sequence number of one command in a buffer returned by {@link #frame}. */
  static void renumber(byte[] frame, int ordinal, long session, long sequence) {
    int record = Entry.HEADER_BYTES + ordinal * RECORD_BYTES;
    Bytes.putLong(frame, record + SESSION_OFFSET, session);
    Bytes.putLong(frame, record + SEQUENCE_OFFSET, sequence);
    Bytes.putLong(frame, record + ACKNOWLEDGED_OFFSET, sequence);
  }

  /**
   * Returns a log of {@code entries} entries, each with {@code commands} commands. The log starts
   * at slot 1 in epoch 1.
   */
  static Entry[] chain(int entries, int commands) {
    Entry[] chain = new Entry[entries];
    ChainHash parent = ChainHash.ROOT;
    long index = 1;
    for (int i = 0; i < entries; i++) {
      chain[i] =
          Entry.seal(
              frame(commands, index), EntryKind.COMMANDS, i + 1, 1, index, commands, index, parent);
      parent = chain[i].hash();
      index += commands;
    }
    return chain;
  }
}
