// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.batch;

import io.quorate.core.check.Check;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.CommandKind;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.log.Slab;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.port.SubmitRequest;
import io.quorate.core.protocol.Proposal;
import io.quorate.core.protocol.Refusal;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A batch of commands for one log entry, along with the reply callback and request tag of each
 * command. Parallel arrays avoid an allocation per command. Not thread-safe.
 */
public final class Batch implements Proposal {
  private final Slab.Writer slab;
  private @Nullable ReplySink[] sinks;
  private long[] tags;
  private final long openedNanos;
  private long proposedNanos;
  private boolean sealed;
  private boolean switchesBackend;

  Batch(int expectedBytes, int expectedCommands, long openedNanos, int rocksDigest) {
    this.openedNanos = openedNanos;
    slab = new Slab.Writer(expectedBytes);
    slab.setRocksDigest(rocksDigest);
    sinks = new @Nullable ReplySink[expectedCommands];
    tags = new long[expectedCommands];
  }

  void append(SubmitRequest command, @Nullable ReplySink sink, long tag) {
    int ordinal = slab.count();
    if (ordinal == tags.length) {
      sinks = Arrays.copyOf(sinks, ordinal * 2);
      tags = Arrays.copyOf(tags, ordinal * 2);
    }
    sinks[ordinal] = sink;
    tags[ordinal] = tag;
    switchesBackend |= command.kind() == CommandKind.SEAL;
    slab.append(
        command.kind(),
        command.session(),
        command.sequence(),
        command.acknowledgedBelow(),
        command.buffer(),
        command.offset(),
        command.length());
  }

  /** Returns the monotonic time at which the first command arrived. */
  public long openedNanos() {
    return openedNanos;
  }

  /** Records the time at which the batch is proposed. */
  public void markProposed(long nowNanos) {
    proposedNanos = nowNanos;
  }

  /** Returns the monotonic time at which the batch was proposed. */
  public long proposedNanos() {
    return proposedNanos;
  }

  @Override
  public int count() {
    return slab.count();
  }

  @Override
  public int sizeBytes() {
    return slab.sizeBytes();
  }

  @Override
  public boolean switchesBackend() {
    return switchesBackend;
  }

  @Override
  public Entry seal(long slot, long epoch, long firstIndex, long timeNanos, ChainHash parent) {
    Check.that(
        !sealed,
        "cannot encode the batch for slot %s: it was already encoded as a log entry",
        slot);
    sealed = true;
    return Entry.seal(
        slab.frame(), EntryKind.COMMANDS, slot, epoch, firstIndex, count(), timeNanos, parent);
  }

  /**
   * Returns the reply callback of the command at position {@code ordinal}, or null if no caller is
   * waiting.
   */
  public @Nullable ReplySink sink(int ordinal) {
    return sinks[ordinal];
  }

  /** Returns the tag that identifies the command at position {@code ordinal} in its response. */
  public long tag(int ordinal) {
    return tags[ordinal];
  }

  /** Rejects every command in this batch with the given error. */
  public void rejectAll(Refusal refusal) {
    rejectFrom(0, refusal);
  }

  /** Rejects the commands at position {@code first} and later with the given error. */
  public void rejectFrom(int first, Refusal refusal) {
    ReplySink last = null;
    for (int ordinal = first; ordinal < count(); ordinal++) {
      ReplySink sink = sinks[ordinal];
      if (sink != null) {
        sink.refused(tags[ordinal], refusal);
        if (last != null && !last.equals(sink)) {
          last.flush();
        }
        last = sink;
      }
    }
    if (last != null) {
      last.flush();
    }
  }
}
