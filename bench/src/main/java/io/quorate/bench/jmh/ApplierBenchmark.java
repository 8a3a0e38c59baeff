// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.jmh;

import io.quorate.api.GroupId;
import io.quorate.api.SessionOptions;
import io.quorate.core.apply.Applier;
import io.quorate.core.check.Check;
import io.quorate.core.log.CommandKind;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.log.Slab;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.session.Nonce;
import io.quorate.core.session.OpenSessionCommand;
import io.quorate.core.session.SessionLimits;
import io.quorate.samples.counter.Counter;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;

/**
 * Measures the cost of applying a committed 256-byte command, from entry to response, with a
 * trivial state machine. Results are per command.
 *
 * <p>Each command needs a session table update, a CRC32C over 288 bytes and a 256-byte copy. It
 * allocates the copy (272 bytes) and the result (24). Entries hold 256 commands. Building them is
 * not timed, but their digests add about 5 allocated bytes per command.
 */
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class ApplierBenchmark extends ComponentBenchmark {
  private static final int ENTRIES = 16;
  private static final int COMMANDS = 256;
  private static final int SESSIONS_PER_ENTRY = 1024;

  /** Number of open sessions. They are used in shuffled order to defeat prefetching. */
  @Param({"1", "1000", "100000"})
  public int sessions = 1;

  private final byte[][] frames = new byte[ENTRIES][];
  private final Entry[] entries = new Entry[ENTRIES];
  private final ReplyCounter replies = new ReplyCounter();
  private Applier applier = newApplier();
  private int[] order = {};
  private long[] sequences = {};
  private int turn;

  private static final class ReplyCounter implements Applier.ReplyHandler {
    private long indexes;

    @Override
    public void onResult(int ordinal, long index, long epoch, byte[] result) {
      indexes += index + result.length;
    }

    @Override
    public void onRejected(int ordinal, Refusal reason) {
      throw new IllegalStateException("a benchmark command was unexpectedly rejected: " + reason);
    }
  }

  /** Opens the sessions. */
  @Setup
  public void open() {
    applier = newApplier();
    for (int opened = 0; opened < sessions; opened += SESSIONS_PER_ENTRY) {
      int count = Math.min(SESSIONS_PER_ENTRY, sessions - opened);
      applier.apply(openSessionsEntry(opened, count), replies);
    }
    order = SessionTableBenchmark.shuffled(sessions);
    sequences = new long[sessions];
    for (int i = 0; i < ENTRIES; i++) {
      frames[i] = BenchmarkCommands.frame(COMMANDS, 1);
    }
  }

  private Entry openSessionsEntry(int opened, int count) {
    Slab.Writer slab =
        new Slab.Writer(count * (Slab.RECORD_HEADER_BYTES + OpenSessionCommand.BYTES));
    for (int i = 0; i < count; i++) {
      Nonce nonce = new Nonce(1, (long) opened + i);
      byte[] payload =
          new OpenSessionCommand(nonce, SessionOptions.Order.SUBMISSION, 1L << 60).encode();
      slab.append(CommandKind.OPEN_SESSION, 0, 0, 0, payload, 0, payload.length);
    }
    long time = Math.max(1, applier.timeFloorNanos());
    return Entry.seal(
        slab.frame(),
        EntryKind.COMMANDS,
        applier.appliedSlot() + 1,
        1,
        applier.appliedIndex() + 1,
        count,
        time,
        applier.appliedHash());
  }

  /** Builds the next entries. Reuses the arrays, because the applier does not retain them. */
  @Setup(Level.Invocation)
  public void sealNext() {
    long slot = applier.appliedSlot() + 1;
    long index = applier.appliedIndex() + 1;
    long time = applier.timeFloorNanos();
    var parent = applier.appliedHash();
    for (int i = 0; i < ENTRIES; i++) {
      byte[] frame = frames[i];
      for (int ordinal = 0; ordinal < COMMANDS; ordinal++) {
        turn = turn + 1 == sessions ? 0 : turn + 1;
        int at = order[turn];
        BenchmarkCommands.renumber(frame, ordinal, at + 1, ++sequences[at]);
      }
      Entry entry = Entry.seal(frame, EntryKind.COMMANDS, slot, 1, index, COMMANDS, time, parent);
      entries[i] = entry;
      slot++;
      index += COMMANDS;
      time = entry.timeFloorNanos();
      parent = entry.hash();
    }
  }

  /** Applies the entries and responds to every command. */
  @Benchmark
  @OperationsPerInvocation(ENTRIES * COMMANDS)
  public long apply() {
    for (Entry entry : entries) {
      applier.apply(entry, replies);
    }
    Check.that(applier.duplicateCount() == 0, "new commands were treated as duplicates");
    return replies.indexes;
  }

  private static Applier newApplier() {
    return new Applier(GroupId.of("bench"), new Counter(), SessionLimits.DEFAULT);
  }
}
