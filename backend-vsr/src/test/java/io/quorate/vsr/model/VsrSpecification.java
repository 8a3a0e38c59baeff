// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.model;

import io.quorate.api.NodeId;
import io.quorate.core.check.InvariantViolation;
import io.quorate.sim.refinement.ImmutableLog;
import io.quorate.vsr.message.VsrMessage.DoViewChange;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A Java version of {@code docs/protocol/models/Vsr.tla}, with one method per action. An action
 * throws {@link InvariantViolation} if its precondition does not hold.
 */
final class VsrSpecification {

  /** The state of one replica. */
  static final class Replica {
    long view;
    long lastNormal;
    boolean isLeader;
    boolean completingLog;

    /** The log of the last normal view. The replica may store only a prefix of it. */
    ImmutableLog log;

    ImmutableLog here;
    ImmutableLog durable;
    long commit;

    /**
     * The highest commit-number in any DoViewChange of this view. A sender that restarts reports a
     * lower one in its next message.
     */
    long reportedCommit;

    final Map<NodeId, DoViewChange> offers = new TreeMap<>();
    final Map<NodeId, Long> acked = new HashMap<>();

    Replica(ImmutableLog log) {
      this.log = log;
      this.here = log;
      this.durable = log;
    }
  }

  private static final Comparator<DoViewChange> BY_VIEW_THEN_LENGTH =
      Comparator.comparingLong(DoViewChange::lastNormalView)
          .thenComparingLong(offer -> offer.log().op());

  private final Map<NodeId, Replica> replicas = new TreeMap<>();
  private final Map<Long, ImmutableLog> ledger = new HashMap<>();
  private final Map<Long, NodeId> primaries = new HashMap<>();
  private final TreeMap<Long, Long> announcedCommits = new TreeMap<>();
  private final ImmutableLog empty;
  private final int quorum;
  private ImmutableLog decided;

  VsrSpecification(ImmutableLog empty, int members) {
    this.empty = empty;
    this.quorum = members / 2 + 1;
    this.decided = empty;
  }

  Replica replica(NodeId node) {
    return replicas.computeIfAbsent(node, name -> new Replica(empty));
  }

  /** Returns the log of a view, or null if its primary has not started the view. */
  @Nullable ImmutableLog ledger(long view) {
    return ledger.get(view);
  }

  private static void requireEnabled(boolean guard, NodeId node, String action, Object details) {
    if (!guard) {
      throw new InvariantViolation(
          "Vsr.tla does not allow " + node + " to " + action + ": " + details);
    }
  }

  // ---- view changes

  void enter(NodeId node, long view) {
    Replica self = replica(node);
    requireEnabled(view > self.view, node, "Enter", "view " + view + " after " + self.view);
    self.view = view;
    self.isLeader = false;
    self.completingLog = false;
    self.offers.clear();
    self.reportedCommit = 0;
    self.acked.clear();
  }

  /** Checks that an outgoing DoViewChange describes the sender's durable log. */
  void offer(NodeId node, DoViewChange offer, ImmutableLog onDisk) {
    Replica self = replica(node);
    boolean matchesState =
        offer.lastNormalView() == self.lastNormal
            && offer.bodies() == self.here.slot()
            && offer.log().op() == self.log.slot()
            && offer.log().lastView() == self.log.epoch()
            && onDisk.equals(self.here);
    requireEnabled(
        matchesState, node, "send " + offer, "it stores the " + self.here + " of the " + self.log);
  }

  /** Records a DoViewChange that the new primary has received. */
  void receiveDoViewChange(NodeId node, NodeId from, DoViewChange offer) {
    Replica self = replica(node);
    if (offer.view() == self.view) {
      self.offers.put(from, offer);
      self.reportedCommit = Math.max(self.reportedCommit, offer.commit());
    }
  }

  /**
   * Checks that the new primary selected the longest log among those with the highest last normal
   * view.
   *
   * @param own the DoViewChange that describes the new primary's own log
   */
  void choose(NodeId node, ImmutableLog chosen, DoViewChange own) {
    Replica self = replica(node);
    requireEnabled(
        self.lastNormal < self.view,
        node,
        "Choose",
        "already installed the log of view " + self.view);
    self.offers.put(node, own);
    Collection<DoViewChange> received = self.offers.values();
    requireEnabled(
        received.size() >= quorum,
        node,
        "Choose",
        "only " + self.offers.keySet() + " sent DoViewChange");
    DoViewChange best = Collections.max(received, BY_VIEW_THEN_LENGTH);
    // These simulations inject no disk corruption, so a replica that lacks an op always reports it
    // as absent.
    long end = best.log().op();
    while (end > best.log().base() && !isHeld(end, best.log().viewAt(end), received)) {
      end--;
    }
    boolean same = chosen.slot() == end && chosen.epoch() == best.log().viewAt(end);
    requireEnabled(same, node, "Choose", chosen + ", but the reported logs are " + received);
    install(self, chosen);
    self.completingLog = true;
  }

  private static boolean isHeld(long op, long view, Collection<DoViewChange> received) {
    return received.stream()
        .anyMatch(offer -> op <= offer.log().base() || offer.hasIntactOp(op, view));
  }

  private static void install(Replica self, ImmutableLog log) {
    self.lastNormal = self.view;
    self.log = log;
    self.here = self.here.commonPrefix(log);
  }

  /** Appends ops of the selected log, fetched from any replica. */
  void fetch(NodeId node, ImmutableLog extendedLog) {
    Replica self = replica(node);
    requireEnabled(
        self.completingLog && extendedLog.isPrefixOf(self.log), node, "Fetch", extendedLog);
    self.here = extendedLog;
  }

  void lead(NodeId node) {
    Replica self = replica(node);
    requireEnabled(self.completingLog, node, "Lead", "no log is selected for view " + self.view);
    requireEnabled(
        self.durable.equals(self.log), node, "Lead", "its disk lacks ops of the " + self.log);
    requireEnabled(
        primaries.putIfAbsent(self.view, node) == null,
        node,
        "Lead",
        "the view already has a primary");
    self.completingLog = false;
    self.isLeader = true;
    ledger.put(self.view, self.log);
    announcedCommits.put(self.view, self.commit);
  }

  void stepDown(NodeId node) {
    replica(node).isLeader = false;
  }

  /**
   * Installs the view's log, or a prefix of it, on a backup. The backup may still have to fetch
   * some of the ops.
   */
  void onStartView(NodeId node, ImmutableLog viewLog) {
    Replica self = replica(node);
    ImmutableLog known = ledger.get(self.view);
    requireEnabled(known != null && viewLog.isPrefixOf(known), node, "OnStartView", viewLog);
    requireEnabled(
        !node.equals(primaries.get(self.view)),
        node,
        "OnStartView",
        "it is the primary of this view");
    install(self, viewLog);
  }

  // ---- normal operation

  void onSubmitted(NodeId node, ImmutableLog extendedLog) {
    Replica self = replica(node);
    requireEnabled(
        self.isLeader && self.log.isPrefixOf(extendedLog), node, "OnSubmitted", extendedLog);
    requireEnabled(
        extendedLog.upTo(self.log.slot() + 1).epoch() == self.view,
        node,
        "OnSubmitted",
        extendedLog);
    self.log = extendedLog;
    self.here = extendedLog;
    ledger.put(self.view, extendedLog);
  }

  void onPrepare(NodeId node, ImmutableLog extendedLog) {
    Replica self = replica(node);
    ImmutableLog known = ledger.get(self.view);
    boolean next =
        known != null && extendedLog.isPrefixOf(known) && self.here.isPrefixOf(extendedLog);
    requireEnabled(
        next && self.lastNormal == self.view, node, "OnPrepare", extendedLog + " in " + self.view);
    self.here = extendedLog;
    self.log = extendedLog.isPrefixOf(self.log) ? self.log : extendedLog;
  }

  void onPersisted(NodeId node, ImmutableLog log) {
    replica(node).durable = log;
  }

  /** Checks that an outgoing PrepareOk or CommitOk covers only durable ops of the view's log. */
  void acknowledge(NodeId node, long op, ImmutableLog onDisk) {
    Replica self = replica(node);
    ImmutableLog known = ledger.get(self.view);
    boolean agrees =
        self.lastNormal == self.view
            && known != null
            && op <= onDisk.slot()
            && onDisk.upTo(op).isPrefixOf(known);
    requireEnabled(agrees, node, "acknowledge op " + op, "only this is durable: " + onDisk);
  }

  /** Records a PrepareOk or CommitOk that the primary has received. */
  void receiveAck(NodeId node, NodeId from, long view, long op) {
    if (view == replica(node).view) {
      replica(node).acked.merge(from, op, Math::max);
    }
  }

  /**
   * Commits an op that a quorum has acknowledged or that a DoViewChange reported as committed. The
   * op may be from an earlier view.
   */
  void advanceCommit(NodeId node, long op) {
    Replica self = replica(node);
    long holders = self.acked.values().stream().filter(match -> match >= op).count();
    boolean counted = holders + (self.durable.slot() >= op ? 1 : 0) >= quorum;
    boolean known = self.reportedCommit >= op;
    requireEnabled(
        counted || known, node, "AdvanceCommit", "op " + op + ", acknowledged " + self.acked);
    self.commit = op;
    announcedCommits.put(self.view, op);
    if (op > decided.slot()) {
      ImmutableLog reached = self.here.upTo(op);
      requireEnabled(
          decided.isPrefixOf(reached), node, "AdvanceCommit", "conflicts with the committed log");
      decided = reached;
    }
  }

  /** Advances a backup's commit-number. Commits announced in earlier views remain valid. */
  void onCommit(NodeId node, long op) {
    Replica self = replica(node);
    ImmutableLog known = ledger.get(self.view);
    boolean proven =
        known != null
            && self.lastNormal == self.view
            && op <= self.here.slot()
            && announcedCommits.headMap(self.view, true).values().stream()
                .anyMatch(commit -> commit >= op);
    requireEnabled(
        proven,
        node,
        "OnCommit",
        "op " + op + " in view " + self.view + ", announced commits " + announcedCommits);
    self.commit = op;
  }

  // ---- snapshots and restarts

  /** Installs a snapshot, which must cover a prefix of the committed log. */
  void installSnapshot(NodeId node, ImmutableLog snapshot) {
    Replica self = replica(node);
    requireEnabled(
        snapshot.isPrefixOf(decided), node, "install a snapshot", snapshot + " is not decided");
    self.here = snapshot.isPrefixOf(self.here) ? self.here : snapshot;
    self.log = self.here.isPrefixOf(self.log) ? self.log : self.here;
    self.commit = Math.max(self.commit, snapshot.slot());
  }

  /** Resets a replica to its durable state. A primary loses its role. */
  void restart(
      NodeId node, long view, long lastNormal, ImmutableLog viewLog, ImmutableLog durable) {
    Replica self = replica(node);
    resetToView(self, view);
    self.lastNormal = lastNormal;
    self.log = viewLog;
    self.here = durable;
    self.durable = durable;
    self.commit = 0;
  }

  private static void resetToView(Replica self, long view) {
    self.view = view;
    self.isLeader = false;
    self.completingLog = false;
    self.offers.clear();
    self.reportedCommit = 0;
    self.acked.clear();
  }
}
