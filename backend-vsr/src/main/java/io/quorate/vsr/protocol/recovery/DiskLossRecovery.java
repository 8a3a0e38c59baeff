// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol.recovery;

import io.quorate.api.NodeId;
import io.quorate.core.check.Check;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.Trace;
import io.quorate.vsr.message.RecoveryCount;
import io.quorate.vsr.message.VsrMessage.Recovery;
import io.quorate.vsr.message.VsrMessage.RecoveryResponse;
import io.quorate.vsr.protocol.group.GroupConfiguration;
import io.quorate.vsr.protocol.log.RecoveryCountTable;
import io.quorate.vsr.protocol.log.VsrLog;
import io.quorate.vsr.protocol.viewchange.SoftState;
import io.quorate.vsr.protocol.viewchange.ViewStatus;
import java.util.List;
import java.util.TreeMap;

/**
 * Implements the requesting and responding sides of the recovery protocol for a replica that has
 * lost its disk (VRR §4.3). It determines the latest view in which the replica may have taken part
 * before the loss. {@link LogTailRecovery} then fetches the log of that view or a later one.
 *
 * <p>Rule: Recover a lost disk from a quorum. Rule: Assign a new recovery count to each recovery.
 */
public final class DiskLossRecovery {
  private final VsrLog log;
  private final RecoveryCountTable recoveryCounts;
  private final GroupConfiguration group;
  private final SoftState state;
  private final long nonce;
  private final long retryNanos;
  private final TreeMap<NodeId, RecoveryResponse> responses = new TreeMap<>();
  private long nextRequestNanos = Long.MIN_VALUE;
  private long recoveryCount;

  /**
   * Creates the recovery state when the replica starts.
   *
   * @param nonce a random value, so that replies to requests sent before a restart are ignored
   */
  public DiskLossRecovery(
      VsrLog log, GroupConfiguration group, SoftState state, long nonce, long retryNanos) {
    this.log = log;
    this.recoveryCounts = log.recoveryCounts();
    this.group = group;
    this.state = state;
    this.nonce = nonce;
    this.retryNanos = retryNanos;
  }

  /** Returns the time at which {@link #tick} must next be called. */
  public long deadlineNanos() {
    return recoveryCounts.diskLost() ? nextRequestNanos : Long.MAX_VALUE;
  }

  /** Periodically sends Recovery to the other voters until enough have replied. */
  public void tick(Now now, Effects out) {
    if (!recoveryCounts.diskLost() || now.monotonicNanos() < nextRequestNanos) {
      return;
    }
    nextRequestNanos = now.monotonicNanos() + retryNanos;
    if (recoveryCount == 0) {
      recoveryCount = recoveryCounts.numberOf(group.self()) + 1;
    }
    long firstView = group.configuration().firstEpoch();
    if (recoveryCount <= firstView) {
      // Discard replies from the previous configuration's voters. The current voters may not know
      // which recovery counts were granted before, so choose a higher number.
      // Rule: Count only responses from current voters.
      recoveryCount = firstView + 1;
      responses.clear();
    }
    // Persist the recovery count before sending the request, so that recovery after a restart
    // never uses a lower number.
    recoveryCounts.update(new RecoveryCount(group.self(), recoveryCount, nonce));
    for (NodeId other : group.otherVoters()) {
      log.send(new Outgoing(other, new Recovery(log.view(), recoveryCount, nonce)), out);
    }
  }

  /**
   * Answers another replica's Recovery request, but only if this replica is in normal operation.
   *
   * @param asPrimary whether this replica is the primary, and the sender may recover in its view
   * @return true if the sender has started a new recovery, so its earlier promises are invalid
   */
  public boolean onRecovery(NodeId from, Recovery request, boolean asPrimary, Effects out) {
    boolean healthy =
        state.status() == ViewStatus.PRIMARY
            || (state.status() == ViewStatus.BACKUP && log.lastNormalView() == log.view());
    if (!healthy || log.isRecovering()) {
      out.trace(new Trace.Ignored(from, request.name(), "this replica is not in normal operation"));
      return false;
    }
    RecoveryCount requested = new RecoveryCount(from, request.recoveryCount(), request.nonce());
    boolean isNewRecovery = requested.number() > recoveryCounts.numberOf(from);
    recoveryCounts.update(requested);
    boolean granted = requested.equals(recoveryCounts.get(from));
    // Persist the sender's new recovery count before replying, so that messages from before its
    // disk loss are still rejected after this replica restarts.
    log.release(
        new Outgoing(
            from,
            new RecoveryResponse(
                log.view(),
                recoveryCounts.numberOf(from),
                request.nonce(),
                granted,
                granted && asPrimary,
                recoveryCounts.all())));
    return isNewRecovery;
  }

  /**
   * Handles a RecoveryResponse.
   *
   * @return true if this replica now knows which view to resume in
   */
  public boolean onResponse(NodeId from, RecoveryResponse response, Effects out) {
    if (recoveryCounts.inherit(
        group.self(), response.recoveryCounts(), group.configuration().firstEpoch())) {
      return false;
    }
    if (!recoveryCounts.diskLost() || response.nonce() != nonce) {
      out.trace(
          new Trace.Ignored(
              from, response.name(), "the response does not match a pending recovery request"));
      return false;
    }
    if (!response.granted()) {
      if (response.recoveryCount() >= recoveryCount) {
        // An earlier recovery attempt has already used this recovery count. Retry with a higher
        // one.
        recoveryCount = response.recoveryCount() + 1;
        responses.clear();
        nextRequestNanos = Long.MIN_VALUE;
      }
      return false;
    }
    if (response.recoveryCount() != recoveryCount) {
      return false;
    }
    responses.put(from, response);
    dropOutdated(out);
    if (!hasQuorum()) {
      return false;
    }
    for (RecoveryResponse each : responses.values()) {
      each.recoveryCounts().forEach(recoveryCounts::update);
    }
    Check.that(
        recoveryCounts.numberOf(group.self()) == recoveryCount,
        "recorded recovery count %s differs from requested count %s",
        recoveryCounts.numberOf(group.self()),
        recoveryCount);
    recoveryCounts.markRecovered();
    out.trace(
        new Trace.Noted(
            "vsr §4.3 recovery",
            "a quorum recorded this replica's new recovery count "
                + recoveryCount
                + "; rejoining in view "
                + log.view()
                + " or later"));
    return true;
  }

  /**
   * Discards replies from replicas that have lost their own disks since they replied. Those
   * replicas no longer have a record of this recovery.
   */
  private void dropOutdated(Effects out) {
    TreeMap<NodeId, List<RecoveryCount>> reported = new TreeMap<>();
    responses.forEach((node, response) -> reported.put(node, response.recoveryCounts()));
    for (NodeId node : RecoveryCount.findOutdatedSenders(reported)) {
      responses.remove(node);
      forwardEarlierRecoveryCount(node, out);
      out.trace(
          new Trace.Ignored(
              node, "RecoveryResponse", "the sender lost its disk after it sent this message"));
    }
  }

  /** Shows a peer the number of an earlier member of its name, so that its next response counts. */
  private void forwardEarlierRecoveryCount(NodeId peer, Effects out) {
    for (RecoveryResponse response : responses.values()) {
      long number = RecoveryCount.numberOf(peer, response.recoveryCounts());
      if (number > 0 && number <= group.configuration().firstEpoch()) {
        log.send(new Outgoing(peer, response), out);
      }
    }
  }

  /** Returns true if a view-change quorum has replied, including the primary of the latest view. */
  private boolean hasQuorum() {
    long latest = 0;
    for (RecoveryResponse each : responses.values()) {
      latest = Math.max(latest, each.view());
    }
    RecoveryResponse primary = responses.get(group.primaryOf(latest));
    return responses.size() >= group.quorums().viewChange()
        && primary != null
        && primary.primary()
        && primary.view() == latest;
  }

  /** Describes what recovery is waiting for, for status reports. */
  public String reason() {
    StringBuilder text =
        new StringBuilder("the disk was lost; this replica is excluded from quorums until ");
    text.append(group.quorums().viewChange()).append(" of ");
    text.append(String.join(", ", group.otherVoters().stream().map(NodeId::value).toList()));
    text.append(" reply in normal operation, including the primary; replies so far: ");
    if (responses.isEmpty()) {
      return text.append("none").toString();
    }
    text.append(String.join(", ", responses.keySet().stream().map(NodeId::value).toList()));
    return text.toString();
  }
}
