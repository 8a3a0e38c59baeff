// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import io.quorate.core.log.ChainHash;
import io.quorate.core.log.CorruptEntry;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryHeader;
import io.quorate.core.log.EntryKind;
import io.quorate.core.log.EpochRuns;
import io.quorate.core.log.FaultySlot;
import io.quorate.core.log.LogBase;
import io.quorate.core.log.LogHead;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.disk.files.ErrorHints;
import io.quorate.disk.files.LogFiles;
import io.quorate.disk.files.MetadataRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Verifies a log from its base to its end. Every entry must have valid checksums and hashes, be in
 * the right slot, and link to its predecessor. The last entry must match the head record of the
 * last write group. If an entry fails these checks but its header copy passes, the slot is marked
 * faulty and the copy takes its place in the hash chain.
 */
final class LogVerifier {
  /**
   * The verified contents of the log. Verification cannot detect entries that were lost from the
   * end of the log; that requires a comparison with the {@link SyncMarker}.
   */
  record VerifiedLog(
      LogBase base,
      LogMetadataCodec.Head head,
      byte @Nullable [] hardState,
      EpochRuns epochs,
      List<Entry> tail,
      LogHead end,
      List<FaultySlot> faulty,
      List<Entry> configurations,
      LogSizeTracker size,
      @Nullable ChainHash hashAtMarker) {}

  private static final int REWRITE_BATCH_SIZE = 1024;

  private final LogFiles db;
  private final LogMetadataCodec.Head head;
  private final long tailBytesMax;
  private final long markerSlot;
  private final RedundantHeaderReader copies;
  private final EpochRuns epochs;
  private final ArrayDeque<Entry> tail = new ArrayDeque<>();
  private final List<FaultySlot> faulty = new ArrayList<>();
  private final List<Entry> configurations = new ArrayList<>();
  private final List<HeaderRewrite> rewrites = new ArrayList<>();
  private final LogSizeTracker size;
  private long tailBytes;
  private LogHead end;
  private @Nullable ChainHash hashAtMarker;

  /**
   * A header copy that must be rewritten. If {@code storeSeparately} is true, it replaces a corrupt
   * copy and is stored in a separate location.
   */
  private record HeaderRewrite(long slot, byte[] copy, boolean storeSeparately) {}

  private LogVerifier(
      LogFiles db, LogBase base, LogMetadataCodec.Head head, long tailBytesMax, long markerSlot) {
    this.db = db;
    this.head = head;
    this.tailBytesMax = tailBytesMax;
    this.markerSlot = markerSlot;
    this.copies = new RedundantHeaderReader(db);
    this.epochs = new EpochRuns(base);
    this.size = new LogSizeTracker(base.slot());
    this.end = LogHead.behind(base, null);
  }

  /**
   * Verifies the log and rewrites missing or corrupt header copies.
   *
   * @param markerSlot the slot whose hash is returned as {@code hashAtMarker}
   * @throws StorageFault at the first corruption for which there is no redundant copy
   */
  static VerifiedLog verify(LogFiles db, long tailBytesMax, long markerSlot) {
    LogBase base = readBase(db);
    LogMetadataCodec.Head head = readHead(db);
    LogVerifier verifier = new LogVerifier(db, base, head, tailBytesMax, markerSlot);
    if (markerSlot == base.slot()) {
      verifier.hashAtMarker = base.hash();
    }
    db.visitSlots(base.slot() + 1, head.slot(), /* readAhead= */ true, verifier::accept);
    verifier.rewriteHeaders();
    verifier.checkEnd();
    return new VerifiedLog(
        base,
        head,
        readHardState(db),
        verifier.epochs,
        List.copyOf(verifier.tail),
        verifier.end,
        List.copyOf(verifier.faulty),
        List.copyOf(verifier.configurations),
        verifier.size,
        verifier.hashAtMarker);
  }

  private void checkEnd() {
    long[] beyond = {end.slot()};
    db.visitUntilDamage(
        head.slot() + 1,
        Long.MAX_VALUE - 1,
        /* readAhead= */ false,
        (slot, frame) -> {
          beyond[0] = slot;
          return false;
        });
    if (beyond[0] != head.slot() || !head.hash().equals(end.hash())) {
      throw damagedEntryFault(
          db,
          end.slot() + 1,
          "the log ends at slot %s, but the last write ended at slot %s"
              .formatted(beyond[0], head.slot()));
    }
  }

  private boolean accept(long slot, byte @Nullable [] frame, @Nullable String damage) {
    @Nullable EntryHeader copy = copies.at(slot);
    if (copy != null && (!copy.parentHash().equals(end.hash()) || copy.epoch() < end.epoch())) {
      copy = null;
    }
    @Nullable Entry entry = null;
    String problem = String.valueOf(damage);
    if (frame != null) {
      try {
        entry = verifyEntry(slot, frame);
        if (copy != null && !copy.hash().equals(entry.hash()) && isConfirmedByChain(slot, copy)) {
          entry = null;
          problem = "found a stale entry that should have been overwritten";
        }
      } catch (CorruptEntry e) {
        problem = String.valueOf(e.getMessage());
      }
    }
    if (entry == null) {
      entry = readRepaired(db, slot, copy);
    }
    if (entry == null && copy == null) {
      throw damagedEntryFault(db, slot, problem);
    }
    if (entry != null) {
      addEntry(entry, copy);
    } else if (copy != null) {
      addFaulty(copy);
    }
    epochs.append(slot, end.epoch());
    if (slot == markerSlot) {
      hashAtMarker = end.hash();
    }
    return true;
  }

  /**
   * Returns true if the hash in this header copy equals the parent hash of the next slot. For the
   * last slot, it is compared with the hash in the head record instead.
   */
  private boolean isConfirmedByChain(long slot, EntryHeader copy) {
    if (slot == head.slot()) {
      return head.hash().equals(copy.hash());
    }
    @Nullable EntryHeader next = RedundantHeaderReader.readSingle(db, slot + 1);
    return next != null && next.parentHash().equals(copy.hash());
  }

  private void addEntry(Entry entry, @Nullable EntryHeader copy) {
    if (copy == null || !copy.hash().equals(entry.hash())) {
      boolean storeSeparately = copy != null || copies.isDamaged(entry.slot());
      rewrites.add(new HeaderRewrite(entry.slot(), EntryHeader.copyOf(entry), storeSeparately));
      if (rewrites.size() == REWRITE_BATCH_SIZE) {
        rewriteHeaders();
      }
    }
    end = LogHead.of(entry);
    size.append(entry.slot(), entry.sizeBytes());
    if (entry.kind() == EntryKind.CONFIGURATION) {
      configurations.add(entry);
    }
    tail.addLast(entry);
    tailBytes += entry.sizeBytes();
    while (tailBytes > tailBytesMax && tail.size() > 1) {
      tailBytes -= tail.removeFirst().sizeBytes();
    }
  }

  private void addFaulty(EntryHeader copy) {
    end = LogHead.of(copy);
    size.append(copy.slot(), copy.sizeBytes());
    faulty.add(copy.asFaulty());
    tail.clear();
    tailBytes = 0;
  }

  /**
   * Rewrites the redundant header copies that were found to be corrupt or missing. This also adds
   * copies to logs written by older releases.
   */
  private void rewriteHeaders() {
    if (rewrites.isEmpty()) {
      return;
    }
    db.write(changes -> {
      for (HeaderRewrite each : rewrites) {
        if (each.storeSeparately) {
          changes.putRepairedHeader(each.slot, each.copy);
        } else {
          changes.putHeader(each.slot, each.copy);
        }
      }
      return true;
    });
    rewrites.clear();
  }

  private Entry verifyEntry(long slot, byte[] frame) throws CorruptEntry {
    Entry entry = decodeAndVerify(slot, frame);
    entry.verifyHashes();
    if (!entry.parentHash().equals(end.hash())) {
      throw new CorruptEntry("the entry breaks the hash chain after slot " + end.slot());
    }
    if (entry.epoch() < end.epoch()) {
      throw new CorruptEntry("the entry's epoch is lower than that of slot " + end.slot());
    }
    return entry;
  }

  /** Decodes an entry and verifies its checksums and slot. */
  static Entry decodeAndVerify(long slot, byte[] frame) throws CorruptEntry {
    Entry entry = Entry.decode(frame);
    entry.verifyBody();
    if (entry.slot() != slot) {
      throw new CorruptEntry("found the entry for slot " + entry.slot() + " instead");
    }
    return entry;
  }

  /** Returns the repaired entry of a slot, or null if none matches the header copy. */
  static @Nullable Entry readRepaired(LogFiles db, long slot, @Nullable EntryHeader copy) {
    byte @Nullable [] frame = db.repaired(slot);
    if (frame == null || copy == null) {
      return null;
    }
    try {
      Entry entry = decodeAndVerify(slot, frame);
      entry.verifyHashes();
      return entry.hash().equals(copy.hash()) ? entry : null;
    } catch (CorruptEntry e) {
      return null;
    }
  }

  static LogBase readBase(LogFiles db) {
    byte @Nullable [] record = db.record(MetadataRecord.BASE);
    try {
      return record == null ? LogBase.EMPTY : LogMetadataCodec.decodeBase(record);
    } catch (CorruptEntry e) {
      throw damagedRecordFault(db, e);
    }
  }

  static LogMetadataCodec.Head readHead(LogFiles db) {
    byte @Nullable [] record = db.record(MetadataRecord.HEAD);
    try {
      return record == null ? LogMetadataCodec.Head.NONE : LogMetadataCodec.decodeHead(record);
    } catch (CorruptEntry e) {
      throw damagedRecordFault(db, e);
    }
  }

  static byte @Nullable [] readHardState(LogFiles db) {
    byte @Nullable [] record = db.record(MetadataRecord.HARD_STATE);
    try {
      return record == null ? null : LogMetadataCodec.verifyChecksum(record, "hard-state");
    } catch (CorruptEntry e) {
      throw damagedRecordFault(db, e);
    }
  }

  static StorageFault damagedEntryFault(LogFiles db, long slot, String problem) {
    return new StorageFault(damageMessage(db, slot, problem));
  }

  static String damageMessage(LogFiles db, long slot, String problem) {
    return "the log in %s is damaged at slot %s, which was already synced: %s; %s"
        .formatted(db.path(), slot, problem, ErrorHints.REPLACE);
  }

  private static StorageFault damagedRecordFault(LogFiles db, CorruptEntry cause) {
    return new StorageFault(
        "the log in %s is damaged: %s; %s"
            .formatted(db.path(), cause.getMessage(), ErrorHints.REPLACE),
        cause);
  }
}
