// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import io.quorate.core.group.LogSeal;
import io.quorate.core.log.DurableState;
import io.quorate.core.log.Entry;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.LogStore;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Searches the log of a stopped replica for a backend switch. */
public final class SealedLogScanner {
  private static final int READ_BYTES_MAX = 4 << 20;

  private SealedLogScanner() {}

  /** Returns the intact seal that ends a stopped replica's log, committed or not, or null. */
  public static @Nullable LogSeal findSeal(LogStore log, DurableState recovered) {
    return supersedingSnapshot(recovered) == null ? scan(log, recovered).seal() : null;
  }

  /** Passes the intact entries after the snapshot to a new rewriter. */
  public static SealedLogRewriter scan(LogStore log, DurableState recovered) {
    SnapshotRef snapshot = recovered.snapshot();
    SealedLogRewriter remover = new SealedLogRewriter(snapshot);
    long slot = Math.max(recovered.base().slot(), snapshot == null ? 0 : snapshot.slot());
    SortedSet<Long> unreadable = new TreeSet<>(List.of(recovered.head().slot() + 1));
    recovered.faulty().forEach(entry -> unreadable.add(entry.slot()));
    for (long end : unreadable.tailSet(slot + 1)) {
      while (slot + 1 < end) {
        List<Entry> read = log.read(slot + 1, end - 1, READ_BYTES_MAX);
        read.forEach(remover::accept);
        slot = read.getLast().slot();
      }
      slot = end;
    }
    return remover;
  }

  /**
   * Returns the snapshot that supersedes the whole log, or null if there is none. Such a snapshot
   * exists if the replica crashed after receiving it but before discarding the log.
   */
  public static @Nullable SnapshotRef supersedingSnapshot(DurableState recovered) {
    SnapshotRef snapshot = recovered.snapshot();
    boolean continued =
        snapshot == null
            || (recovered.epochs().has(snapshot.slot())
                && recovered.epochs().epochAt(snapshot.slot()) == snapshot.epoch());
    return continued ? null : snapshot;
  }
}
