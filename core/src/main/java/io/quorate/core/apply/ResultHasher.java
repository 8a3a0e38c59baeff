// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import io.quorate.core.log.Entry;
import io.quorate.core.verify.ResultHashHistory;
import io.quorate.core.verify.StateDigest;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Hashes the results of the commands in one entry and adds the hashes to the {@code
 * ResultHashHistory}, so that replicas can compare them.
 */
final class ResultHasher {
  /**
   * The value that is hashed in place of a result when a command fails. Exception messages are not
   * hashed, because they can differ between JVMs.
   */
  private static final long FAILURE = -1;

  private final ResultHashHistory history;
  private final StateMachineInvoker invoker;
  private final CRC32C crc = new CRC32C();
  private int[] hashes = new int[16];
  private long firstIndex;

  ResultHasher(ResultHashHistory history, StateMachineInvoker invoker) {
    this.history = history;
    this.invoker = invoker;
  }

  void begin(Entry entry) {
    if (hashes.length < entry.count()) {
      hashes = new int[2 * entry.count()];
    }
    Arrays.fill(hashes, 0, entry.count(), 0);
    firstIndex = entry.firstIndex();
  }

  /**
   * Adds the outcome of a command.
   *
   * @param result the command's result, or null if the command failed
   */
  void add(long index, byte @Nullable [] result) {
    long outcome = result == null ? FAILURE : (long) result.length << 32 | checksum(result);
    // Include the index in the hash. Result hashes are added together, so two mismatches could
    // otherwise cancel each other out.
    long mixed = (outcome + index * 0x9e3779b97f4a7c15L) * 0xbf58476d1ce4e5b9L;
    mixed = (mixed ^ (mixed >>> 31)) * 0x94d049bb133111ebL;
    hashes[(int) (index - firstIndex)] += (int) (mixed >>> 32);
  }

  /**
   * Adds the hashes of the entry's commands to the history.
   *
   * @param checkpoint whether all replicas take a snapshot here
   */
  void end(Entry entry, boolean checkpoint) {
    boolean digestDue = checkpoint || entry.slot() % StateDigest.INTERVAL_SLOTS == 0;
    history.append(entry, hashes, digestDue ? computeDigest(entry) : StateDigest.NONE);
  }

  private StateDigest computeDigest(Entry entry) {
    byte[] digest = invoker.digest();
    return digest == null
        ? StateDigest.NONE
        : new StateDigest(entry.slot(), entry.lastIndex(), (int) checksum(digest));
  }

  private long checksum(byte[] bytes) {
    crc.reset();
    crc.update(bytes, 0, bytes.length);
    return crc.getValue();
  }
}
