// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.mutant;

import io.quorate.sim.mutant.RuleMutants;
import io.quorate.sim.mutant.SourceMutant;
import io.quorate.sim.rule.Rule;

/**
 * Rules without which the protocol is wrong, by their names in {@code docs/protocol/s3.md}; each is
 * broken by itself.
 */
final class S3Mutants {
  private static final String PROTOCOL = "io.quorate.s3.protocol.";
  private static final String CLAIM = PROTOCOL + "claim.Claim";
  private static final String PIPELINE = PROTOCOL + "append.Pipeline";
  private static final String LEADERSHIP = PROTOCOL + "Leadership";
  private static final String EPOCH_END = PROTOCOL + "EpochEnd";
  private static final String FOLLOWING = PROTOCOL + "Following";
  private static final String PUBLISHER = PROTOCOL + "compaction.Publisher";
  private static final String READS = PROTOCOL + "reads.LeaderReads";

  private S3Mutants() {}

  /** The clock is read first, and then taken for the time of whatever has arrived meanwhile. */
  static SourceMutant clockBeforeQueues() {
    return SourceMutant.named("read the clock before looking at the queues")
        .replace(
            "io.quorate.core.runtime.loop.ReplicaLoop",
            "public long turn(Now read) {",
            "public long turn(Now read) { gather();");
  }

  /** Consensus time goes wherever the leader's wall clock is set. */
  static SourceMutant wallClockBelieved() {
    return SourceMutant.named("believe a wall clock that jumps")
        .replace(
            "io.quorate.core.runtime.loop.ReplicaLoop",
            "Now steady = time.at(read, ",
            "Now steady = new GroupTime(read).at(read, ");
  }

  /** What would stop the replica for good is believed when it is said for the first time. */
  static SourceMutant nothingDoubted() {
    return SourceMutant.named("believe a root to be gone at once (rule: Doubt what would halt you)")
        .replace(
            PROTOCOL + "store.Doubt",
            "return times > 1 && sentNanos - firstNanos >= PATIENCE_NANOS;",
            "return true;");
  }

  /** A newcomer counts the silence of a leader that it cannot have heard. */
  static SourceMutant strangersSuspected() {
    return SourceMutant.named("suspect an unheard leader (rule: Hear the leader before missing it)")
        .replace(
            PROTOCOL + "LeaderContact",
            "long listensSince = Math.max(heardNanos, registry.settledNanos());",
            "long listensSince = heardNanos;");
  }

  /** A candidate looks for the end of the log, but does not close it. */
  static SourceMutant noSeal() {
    return RuleMutants.without(Rule.SEAL);
  }

  /** Seals are deleted with the slots before them. */
  static SourceMutant sealsDeleted() {
    return SourceMutant.named("delete seals (rule: Keep the seal that ends an epoch)")
        .replace(
            PUBLISHER,
            "deletions.add(site.keys().slot(segment.epoch(), slot), now, out);",
            """
            deletions.add(site.keys().slot(segment.epoch(), slot), now, out);
                    if (slot + 1 == segment.end()) {
                      deletions.add(site.keys().slot(segment.epoch(), slot + 1), now, out);
                    }
            """);
  }

  /** Slots are deleted before the watermark in the root is above them. */
  static SourceMutant deletedBeforeWatermark() {
    return SourceMutant.named("delete before watermark (rule: Raise the watermark before deleting)")
        .replace(
            PUBLISHER,
            "    replacement = started;\n    started.send(now, out);",
            """
                replacement = started;
                for (long slot = before.truncateSlot(); slot < next.truncateSlot(); slot++) {
                  Segment segment = before.segmentOf(slot);
                  if (segment != null) {
                    deletions.add(site.keys().slot(segment.epoch(), slot), now, out);
                  }
                }
                started.send(now, out);
            """);
  }

  /** The root is replaced on an ETag that was read after the scan. */
  static SourceMutant freshEtag() {
    return SourceMutant.named(
            "take over with a fresh ETag (rule: Replace the root that you read first)")
        .replace(CLAIM, "return !ended && view.isCurrent(basis);", "return !ended;")
        .replace(
            CLAIM,
            "if (!ended && !view.isCurrent(basis) && !isMine()) {",
            "if (!ended && view.known().epoch() != basis.epoch() && !isMine()) {")
        .replace(
            CLAIM,
            "    volley.stop();\n    Root next =\n        basis.takenOver(",
            """
                volley.stop();
                reader.ask((sentNanos, later, more) -> replaceNow(later, more), now, out);
              }

              private void replaceNow(Now now, Effects out) {
                Root next =
                    view.known().takenOver(
            """)
        .replace(
            CLAIM,
            "new Replacement(store, basis, etag, next, this);",
            "new Replacement(store, view.known(), String.valueOf(view.etag()), next, this);");
  }

  /** A slot is acknowledged when it is durable, whatever became of those before it. */
  static SourceMutant anyDurableSlot() {
    return RuleMutants.without(Rule.NO_GAPS);
  }

  /** 412 is taken to say that somebody else's bytes are there. */
  static SourceMutant failure412() {
    return RuleMutants.without(Rule.READ_BACK);
  }

  /** A seal is a verdict, without a root that was read after it. */
  static SourceMutant sealIsVerdict() {
    return SourceMutant.named(
            "seal as verdict without the root (rule: Ask the root about seals and gaps)")
        .replace(
            EPOCH_END,
            "    confirming = true;\n",
            """
                if (!confirming) {
                  end(sealedAt, now, out);
                  return;
                }
            """);
  }

  /** The leader serves linearizable reads without asking the root. */
  static SourceMutant readWithoutRoot() {
    return SourceMutant.named(
            "serve a read without the root (rule: Check the root after a read has come)")
        .replace(
            READS,
            "case ReadConsistency.Linearizable linearizable -> false;",
            "case ReadConsistency.Linearizable linearizable -> true;");
  }

  /** The leader's reads do not wait for what was sent, though followers show it. */
  static SourceMutant noBarrier() {
    return SourceMutant.named(
            "read without the barrier (rule: Wait for what was sent before a read)")
        .replace(
            READS,
            "return sent ? sentSlot.getAsLong() :",
            "return sent && false ? sentSlot.getAsLong() :");
  }

  /** A bounded read is served at the commit point, however long a slot has been on its way. */
  static SourceMutant boundedWithoutBarrier() {
    return SourceMutant.named(
            "serve bounded reads without the barrier (rule: Wait for what was sent before a read)")
        .replace(READS, "|| isOlderThanBound(consistency, now));", ");");
  }

  /** A successor does not wait for the lease before it. */
  static SourceMutant noLeaseWait() {
    return SourceMutant.named("skip the lease wait (rule: Wait out the old lease)")
        .replace(
            LEADERSHIP, "long wait = site.config().leaseWaitNanos(leaseMillis);", "long wait = 0;");
  }

  /** The lease is renewed from when the answer came, not from when the slot first left. */
  static SourceMutant leaseFromRetry() {
    return SourceMutant.named(
            "renew a lease from a retry (rule: Count a lease from the first sending)")
        .replace(
            PIPELINE,
            "leader.onStored(oldest.slot, oldest.firstSentNanos, now, out);",
            "leader.onStored(oldest.slot, now.monotonicNanos(), now, out);");
  }

  /** What is under the next key is the next entry. */
  static SourceMutant pullBelowEpoch() {
    return SourceMutant.named("pull below the last epoch (rule: Link by hash and epoch)")
        .replace(
            PROTOCOL + "log.LogMark",
            "&& entry.epoch() >= epoch && entry.parentHash().equals(hash)",
            "");
  }

  /** An attempt that is repeated carries other bytes. */
  static SourceMutant otherBytes() {
    return SourceMutant.named("reuse a slot with other bytes (rule: Send the same bytes again)")
        .replace(
            PIPELINE,
            "new ObjectRequest.Create(slot.key, slot.bytes),",
            "new ObjectRequest.Create(slot.key, slot.attempts == 1 ? slot.bytes : other(slot)),")
        .replace(
            PIPELINE,
            "  private boolean isMoot(Slot slot) {",
            """
              private byte[] other(Slot slot) {
                try {
                  Entry entry =
                      ((StoredObject.Data)
                              StoredObject.decode(slot.key, group, epoch, slot.slot, slot.bytes))
                          .entry();
                  Entry later =
                      Entry.seal(
                          entry.frame().clone(),
                          entry.kind(),
                          entry.slot(),
                          entry.epoch(),
                          entry.firstIndex(),
                          entry.count(),
                          entry.timeNanos() + slot.attempts,
                          entry.parentHash());
                  return new StoredObject.Data(later, site.incarnation()).bytes(group);
                } catch (CorruptObject e) {
                  throw new IllegalStateException(e);
                }
              }

              private boolean isMoot(Slot slot) {
            """);
  }

  /** Replacements of the root carry no nonce. */
  static SourceMutant noNonce() {
    return SourceMutant.named("no nonce (rule: Give each root a new nonce)")
        .replace(CLAIM, "            site.draw(),\n", "            new java.util.UUID(0, 0),\n")
        .replace(PUBLISHER, "site.draw()", "new java.util.UUID(0, 0)");
  }

  /** A process that restarts goes on in the epoch that its node owned before. */
  static SourceMutant oldEpoch() {
    return SourceMutant.named("restart into the old epoch (rule: Take a new epoch at each start)")
        .replace(
            PROTOCOL + "store.Site",
            "        draw(seat.random()),\n",
            "        new UUID(0, seat.self().value().hashCode()),\n")
        .replace(
            FOLLOWING,
            "claim(\"epoch \" + root.epoch() + \" was previously led by this node\", now, out);",
            "follow(why, now, out);")
        .replace(
            FOLLOWING,
            "    reads.onEnd(sentNanos, log.committed().slot(), now, out);\n",
            """
                if (view.known().leader().incarnation().equals(site.incarnation())
                    && claim == null
                    && !sealed) {
                  win(0, now, out);
                  return;
                }
                reads.onEnd(sentNanos, log.committed().slot(), now, out);
            """)
        .replace(LEADERSHIP, "            && log.head().slot() + 1 == root.open().start(),", ",");
  }

  /** A snapshot that a leader published before its death passes for a sign of life. */
  static SourceMutant rootTakenForLife() {
    return SourceMutant.named(
            "trust who wrote the root (rule: Take over only from a silent leader)")
        .replace(
            FOLLOWING,
            "if (root.epoch() > state.epoch()) {",
            "trust(\"a new root\", now); if (root.epoch() > state.epoch()) {");
  }
}
