// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol;

import io.quorate.api.NodeId;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Refusal;
import io.quorate.s3.protocol.append.OwnSeal;
import io.quorate.s3.protocol.store.Agenda;
import io.quorate.s3.protocol.store.Store;
import org.jspecify.annotations.Nullable;

/**
 * The state of a leadership transfer. The leader waits for in-flight commands to complete and then
 * seals its own epoch. It can resume leading only until sealing starts.
 */
final class LeadershipTransfer {
  private final Store store;
  private final Agenda.Action sealed;
  private final long patienceNanos;
  private @Nullable Handover handover;

  /**
   * Creates an instance with no transfer in progress.
   *
   * @param sealed called once the epoch is sealed
   */
  LeadershipTransfer(Store store, Agenda.Action sealed) {
    this.store = store;
    this.sealed = sealed;
    this.patienceNanos = store.site().config().timing().stepDownAfter().toNanos();
  }

  void begin(NodeId successor, long requestId, Now now) {
    handover = new Handover(successor, requestId, now.monotonicNanos() + patienceNanos, null);
  }

  /** Returns the transfer in progress, or null if there is none. */
  @Nullable Handover handover() {
    return handover;
  }

  /** Returns the transfer's target, or null if no transfer is in progress. */
  @Nullable NodeId successor() {
    Handover running = handover;
    return running == null ? null : running.successor();
  }

  /** Returns true if the transfer is waiting for in-flight commands. */
  boolean isWaiting() {
    Handover running = handover;
    return running != null && running.seal() == null;
  }

  /** Returns true once sealing has started, after which the leader cannot resume. */
  boolean isSealing() {
    Handover running = handover;
    return running != null && running.seal() != null;
  }

  /** Returns true if the wait for in-flight commands has timed out. */
  boolean isLate(Now now) {
    Handover running = handover;
    return running != null
        && running.seal() == null
        && now.monotonicNanos() >= running.untilNanos();
  }

  /** Seals the epoch at the given unwritten slot. */
  void seal(long slot, Now now, Effects out) {
    Handover running = handover;
    if (running != null) {
      OwnSeal seal = new OwnSeal(store, slot, sealed, now);
      handover = running.sealing(seal);
      seal.send(now, out);
    }
  }

  /** Aborts the transfer and fails the admin request with the given reason. */
  void fail(Refusal why, Effects out) {
    Handover running = handover;
    if (running != null) {
      handover = null;
      OwnSeal seal = running.seal();
      if (seal != null) {
        seal.abandon();
      }
      out.adminDone(running.requestId(), why);
    }
  }
}
