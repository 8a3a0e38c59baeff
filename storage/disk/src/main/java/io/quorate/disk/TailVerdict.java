// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import io.quorate.core.log.ChainHash;
import io.quorate.core.log.LogBase;
import io.quorate.core.log.Memory;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.disk.files.Mend;
import org.jspecify.annotations.Nullable;

/**
 * What follows from the log that was found and the marker beside it.
 *
 * <p>The files give back a prefix of the groups that were written. If it reaches the marker's
 * group, nothing that was synced is missing, as far as the marker knows. If it does not, groups are
 * lost: the hard state of the last one is put back from the marker; and the head is uncertain,
 * unless the log of that group is there all the same, proved by its hash. The length of the log
 * proves nothing: if a lost group had truncated it, the truncated entries are back.
 *
 * <p>The head stays uncertain, at every start, until the protocol has written a hard state: with
 * that it remembers for itself what it still has to get back. How long the log is by then says
 * nothing: the marker may be older than what was lost.
 *
 * @param group number of the last group; the next one gets one more
 * @param hardState what the protocol must go on from
 * @param keepThrough last slot to keep: beyond it stand entries that a lost group had truncated
 * @param memory whether the replica may have told others more than it has
 * @param repairs whether the database must be brought up to this verdict
 */
record TailVerdict(
    long group, byte @Nullable [] hardState, long keepThrough, Memory memory, boolean repairs) {

  static TailVerdict of(LogProof.Proven log, SyncMarker.@Nullable Claim claim) {
    return of(log.head(), log.base(), log.hardState(), log.hashAtWitness(), claim);
  }

  /**
   * Compares a log with its marker.
   *
   * @param hashAtWitness hash of the log at the marker's slot; null if the log does not have it
   */
  static TailVerdict of(
      LogFormat.Head head,
      LogBase base,
      byte @Nullable [] hardState,
      @Nullable ChainHash hashAtWitness,
      SyncMarker.@Nullable Claim claim) {
    long last = head.slot();
    if (claim == null) {
      return new TailVerdict(head.group(), hardState, last, Memory.PROMISES_LOST, false);
    }
    if (head.group() >= claim.group()) {
      return new TailVerdict(head.group(), hardState, last, claim.memory(), false);
    }
    if (!claim.hardStateKnown()) {
      throw new StorageFault(
          "the log lost its end and with it what this replica voted for; " + Mend.REPLACE);
    }
    boolean whole = claim.slot() >= base.slot() && claim.hash().equals(hashAtWitness);
    long keep = whole ? claim.slot() : last;
    Memory memory = whole || !claim.memory().isWhole() ? claim.memory() : Memory.END_LOST;
    return new TailVerdict(claim.group(), claim.hardState(), keep, memory, true);
  }
}
