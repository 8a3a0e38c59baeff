// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import io.quorate.core.group.LogSeal;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.CommandKind;
import io.quorate.core.log.DurableState;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.log.Slab;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.LogStore;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites the end of a sealed log so that a forced recovery can append to it.
 *
 * <p>The seal and all later commands are replaced with no-ops. No replica has executed those
 * commands, so no acknowledged write is lost. Slots and indexes are preserved, because the stored
 * commit position cannot move backwards. A seal that was rejected when it was applied is left in
 * place.
 */
public final class SealedLogRewriter {
  private final LogSealTracker state = new LogSealTracker();
  private final List<Entry> replacements = new ArrayList<>();

  /** Reads the intact entries after the snapshot from the log of a stopped replica. */
  public SealedLogRewriter(LogStore log, DurableState recovered) {
    SnapshotRef snapshot = recovered.snapshot();
    if (snapshot != null) {
      state.restore(snapshot);
      state.startGeneration(LogSeal.generationOf(LogSeal.of(snapshot)));
    }
    long slot = Math.max(recovered.base().slot(), snapshot == null ? 0 : snapshot.slot());
    SortedSet<Long> unreadable = new TreeSet<>(List.of(recovered.head().slot() + 1));
    recovered.faulty().forEach(entry -> unreadable.add(entry.slot()));
    for (long end : unreadable.tailSet(slot + 1)) {
      log.forEach(slot + 1, end - 1, this::accept);
      slot = end;
    }
  }

  private void accept(Entry entry) {
    if (entry.kind() == EntryKind.CONFIGURATION) {
      state.configure(entry.body());
    }
    boolean hasCommands = entry.kind() == EntryKind.COMMANDS;
    int executed = hasCommands && !state.isSealed() ? scanToSeal(entry) : 0;
    if (state.isSealed()) {
      byte[] frame = hasCommands ? withNoOpsFrom(entry, executed) : entry.frame().clone();
      ChainHash parent =
          replacements.isEmpty() ? entry.parentHash() : replacements.getLast().hash();
      replacements.add(
          Entry.seal(
              frame,
              entry.kind(),
              entry.slot(),
              entry.epoch(),
              entry.firstIndex(),
              entry.count(),
              entry.timeNanos(),
              parent));
    }
  }

  /** Applies the entry's seals, and returns the number of commands before the first valid one. */
  private int scanToSeal(Entry entry) {
    int count = 0;
    for (Slab.Cursor cursor = new Slab.Cursor().reset(entry); cursor.advance(); count++) {
      if (cursor.kind() == CommandKind.SEAL
          && state.apply(LogSeal.decode(cursor.payload()), entry.slot(), entry.epoch()) == null) {
        break;
      }
    }
    return count;
  }

  private static byte[] withNoOpsFrom(Entry entry, int first) {
    Slab.Writer slab = new Slab.Writer(entry.frame().length);
    for (Slab.Cursor cursor = new Slab.Cursor().reset(entry); cursor.advance(); ) {
      if (slab.count() < first) {
        slab.copy(cursor);
      } else {
        slab.setRocksDigest(cursor.rocksDigest());
        // Use a checkpoint request as a no-op, because it does not change the replicated state.
        slab.append(CommandKind.CHECKPOINT, 0, 0, 0, new byte[0], 0, 0);
      }
    }
    return slab.frame();
  }

  /** Returns the seal that ends the log, or null if the log is not sealed. */
  public @Nullable LogSeal seal() {
    return state.pending();
  }

  /** Returns the replacements for the entry that contains the seal and for all later entries. */
  public List<Entry> replacements() {
    return List.copyOf(replacements);
  }
}
