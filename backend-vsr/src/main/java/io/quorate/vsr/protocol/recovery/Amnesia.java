// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol.recovery;

import io.quorate.api.NodeId;
import io.quorate.core.check.Check;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.Trace;
import io.quorate.vsr.message.Incarnation;
import io.quorate.vsr.message.VsrMessage.Recovery;
import io.quorate.vsr.message.VsrMessage.RecoveryResponse;
import io.quorate.vsr.protocol.group.Group;
import io.quorate.vsr.protocol.log.Incarnations;
import io.quorate.vsr.protocol.log.VsrLog;
import io.quorate.vsr.protocol.viewchange.SoftState;
import io.quorate.vsr.protocol.viewchange.Status;
import java.util.List;
import java.util.TreeMap;

/**
 * Both sides of the recovery protocol for a replica that has lost its disk (VRR §4.3). It
 * determines the latest view in which the replica may have made a promise. {@link HeadRecovery}
 * then fetches the log of that view or a later one.
 *
 * <p>Rule: Recover a lost disk from a quorum. Rule: Number each recovery.
 */
public final class Amnesia {
  private final VsrLog log;
  private final Incarnations incarnations;
  private final Group group;
  private final SoftState state;
  private final long nonce;
  private final long repeatNanos;
  private final TreeMap<NodeId, RecoveryResponse> answers = new TreeMap<>();
  private long askAtNanos = Long.MIN_VALUE;
  private long number;

  /**
   * Creates the recovery state for one start of the replica.
   *
   * @param nonce a random value, so that replies from before this start are ignored
   */
  public Amnesia(VsrLog log, Group group, SoftState state, long nonce, long repeatNanos) {
    this.log = log;
    this.incarnations = log.incarnations();
    this.group = group;
    this.state = state;
    this.nonce = nonce;
    this.repeatNanos = repeatNanos;
  }

  /** Returns when {@link #tick} is due. */
  public long deadlineNanos() {
    return incarnations.diskLost() ? askAtNanos : Long.MAX_VALUE;
  }

  /** Periodically sends Recovery to the other voters until enough have replied. */
  public void tick(Now now, Effects out) {
    if (!incarnations.diskLost() || now.monotonicNanos() < askAtNanos) {
      return;
    }
    askAtNanos = now.monotonicNanos() + repeatNanos;
    if (number == 0) {
      number = incarnations.numberOf(group.self()) + 1;
    }
    long firstView = group.configuration().firstEpoch();
    if (number <= firstView) {
      // Answers from earlier voters do not count, and these voters may not know which numbers
      // the earlier ones granted.
      // Rule: Count only answers of the present voters.
      number = firstView + 1;
      answers.clear();
    }
    // Stored before the request leaves, so that a later start never ends with a lower number.
    incarnations.learn(new Incarnation(group.self(), number, nonce));
    for (NodeId other : group.otherVoters()) {
      log.send(new Outgoing(other, new Recovery(log.view(), number, nonce)), out);
    }
  }

  /**
   * Answers another replica's Recovery request, but only if this replica is in normal operation.
   *
   * @param asPrimary whether this replica is the primary, and the sender may recover in its view
   * @return true if the sender is a new incarnation, so its earlier promises are invalid
   */
  public boolean onRecovery(NodeId from, Recovery question, boolean asPrimary, Effects out) {
    boolean healthy =
        state.status() == Status.PRIMARY
            || (state.status() == Status.BACKUP && log.lastNormalView() == log.view());
    if (!healthy || log.muted()) {
      out.trace(
          new Trace.Ignored(from, question.name(), "this replica is not in normal operation"));
      return false;
    }
    Incarnation asking = new Incarnation(from, question.incarnation(), question.nonce());
    boolean later = asking.number() > incarnations.numberOf(from);
    incarnations.learn(asking);
    boolean granted = asking.equals(incarnations.of(from));
    // Persist the incarnation before replying, because it invalidates earlier promises.
    log.release(
        new Outgoing(
            from,
            new RecoveryResponse(
                log.view(),
                incarnations.numberOf(from),
                question.nonce(),
                granted,
                granted && asPrimary,
                incarnations.all())));
    return later;
  }

  /**
   * Handles a RecoveryResponse.
   *
   * @return true if this replica now knows which view to resume in
   */
  public boolean onResponse(NodeId from, RecoveryResponse answer, Effects out) {
    if (!incarnations.diskLost() || answer.nonce() != nonce) {
      out.trace(
          new Trace.Ignored(from, answer.name(), "no matching request since the last restart"));
      return false;
    }
    if (!answer.granted()) {
      if (answer.incarnation() >= number) {
        number = answer.incarnation() + 1; // taken by an earlier start
        answers.clear();
        askAtNanos = Long.MIN_VALUE;
      }
      return false;
    }
    if (answer.incarnation() != number) {
      return false;
    }
    answers.put(from, answer);
    dropOutdated(out);
    if (!suffices()) {
      return false;
    }
    for (RecoveryResponse each : answers.values()) {
      each.incarnations().forEach(incarnations::learn);
    }
    Check.that(
        incarnations.numberOf(group.self()) == number,
        "recorded incarnation %s differs from requested incarnation %s",
        incarnations.numberOf(group.self()),
        number);
    incarnations.diskRegained();
    out.trace(
        new Trace.Noted(
            "vsr §4.3 recovery",
            "incarnation " + number + " resumes in view " + log.view() + " or later"));
    return true;
  }

  /**
   * Discards replies from replicas that have since lost their own disks, and with them the grant.
   */
  private void dropOutdated(Effects out) {
    TreeMap<NodeId, List<Incarnation>> told = new TreeMap<>();
    answers.forEach((node, answer) -> told.put(node, answer.incarnations()));
    for (NodeId node : Incarnation.outdated(told)) {
      answers.remove(node);
      out.trace(new Trace.Ignored(node, "RecoveryResponse", "the sender has since lost its disk"));
    }
  }

  /** Returns true if a view-change quorum has replied, including the primary of the latest view. */
  private boolean suffices() {
    long latest = 0;
    for (RecoveryResponse each : answers.values()) {
      latest = Math.max(latest, each.view());
    }
    RecoveryResponse primary = answers.get(group.primaryOf(latest));
    return answers.size() >= group.quorums().viewChange()
        && primary != null
        && primary.primary()
        && primary.view() == latest;
  }

  /** Describes what recovery is waiting for, for status reports. */
  public String reason() {
    StringBuilder text = new StringBuilder("the disk was lost; excluded from quorums until ");
    text.append(group.quorums().viewChange()).append(" of ");
    text.append(String.join(", ", group.otherVoters().stream().map(NodeId::value).toList()));
    text.append(" reply in normal operation, including the primary; replies so far: ");
    if (answers.isEmpty()) {
      return text.append("none").toString();
    }
    text.append(String.join(", ", answers.keySet().stream().map(NodeId::value).toList()));
    return text.toString();
  }
}
