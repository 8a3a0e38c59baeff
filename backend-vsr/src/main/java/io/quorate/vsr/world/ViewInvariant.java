// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.world;

import io.quorate.api.NodeId;
import io.quorate.core.check.Check;
import io.quorate.core.check.InvariantViolation;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Entry;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.core.protocol.RoleChange;
import io.quorate.sim.oracle.ProtocolInvariant;
import io.quorate.vsr.message.LogSummary;
import io.quorate.vsr.message.VsrMessage.Commit;
import io.quorate.vsr.message.VsrMessage.CommitOk;
import io.quorate.vsr.message.VsrMessage.DoViewChange;
import io.quorate.vsr.message.VsrMessage.Prepare;
import io.quorate.vsr.message.VsrMessage.PrepareOk;
import io.quorate.vsr.message.VsrMessage.StartView;
import io.quorate.vsr.message.VsrMessage.StartViewChange;
import io.quorate.vsr.protocol.log.Superblock;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Checks the VSR invariants on the messages of all replicas, even across crashes.
 *
 * <ul>
 *   <li>A view has one primary, which prepares one entry per op-number.
 *   <li>A replica that has taken part in a view never takes part in an earlier one again.
 *   <li>A DoViewChange reports a log at least as recent as any that its sender has acknowledged.
 * </ul>
 */
public final class ViewInvariant implements ProtocolInvariant {
  private record Viewstamp(long view, long op) {}

  /**
   * A sender and a receiver. View-numbers are tracked per pair, because messages to different
   * receivers may be reordered while they wait for the same fsync.
   */
  private record DirectedLink(NodeId from, NodeId to) {}

  private final Map<Viewstamp, ChainHash> prepared = new HashMap<>();
  private final Map<Long, NodeId> primaries = new HashMap<>();
  private final Map<DirectedLink, Long> views = new HashMap<>();
  private final Map<NodeId, TreeSet<Long>> normalViews = new HashMap<>();
  private final Map<Long, LogSummary> logs = new HashMap<>();

  @Override
  public void onEvent(NodeId node, Event event) {}

  @Override
  public void onLeave(NodeId from, NodeId to, ProtocolMessage message) {
    switch (message) {
      case Prepare prepare -> {
        checkSinglePrimary(from, to, prepare.view());
        Entry entry = prepare.entry();
        ChainHash before =
            prepared.putIfAbsent(new Viewstamp(entry.epoch(), entry.slot()), entry.hash());
        Check.that(
            before == null || before.equals(entry.hash()),
            "%s was already prepared with a different hash: %s",
            entry,
            "" + before);
      }
      case Commit commit -> checkSinglePrimary(from, to, commit.view());
      case StartView start -> {
        checkSinglePrimary(from, to, start.view());
        checkSingleLog(start);
      }
      case PrepareOk ok -> recordNormalView(from, to, ok.view());
      case CommitOk ok -> recordNormalView(from, to, ok.view());
      case DoViewChange change -> checkDoViewChange(from, to, change);
      case StartViewChange vote ->
          Check.that(
              vote.proposed() > vote.view(),
              "%s voted for a view that is not later than its current view: %s",
              from,
              vote);
      default -> {}
    }
  }

  /**
   * Checks that the sender persisted its view and last normal view before sending the message.
   * Rule: Persist before responding.
   */
  @Override
  public void onPromise(
      NodeId from, NodeId to, ProtocolMessage message, byte @Nullable [] hardState) {
    Superblock durable = hardState == null ? Superblock.NONE : Superblock.decode(hardState);
    switch (message) {
      case Prepare prepare -> checkDurable(from, durable, prepare.view(), prepare.view());
      case Commit commit -> checkDurable(from, durable, commit.view(), commit.view());
      case StartView start -> checkDurable(from, durable, start.view(), start.view());
      case PrepareOk ok -> checkDurable(from, durable, ok.view(), ok.view());
      case CommitOk ok -> checkDurable(from, durable, ok.view(), ok.view());
      case DoViewChange change ->
          checkDurable(from, durable, change.view(), change.lastNormalView());
      default -> {}
    }
  }

  /** Describes the candidate role as a view change, because VSR has no candidates. */
  @Override
  public String describe(RoleChange change) {
    return change.toString().replaceFirst("^CANDIDATE", "VIEW CHANGE");
  }

  @Override
  public String describe(byte[] hardState) {
    Superblock state = Superblock.decode(hardState);
    return "view "
        + state.view()
        + ", log of view "
        + state.lastNormalView()
        + (state.recovering() ? ", recovering" : "");
  }

  private static void checkDurable(NodeId node, Superblock durable, long view, long normalView) {
    if (durable.view() < view || durable.lastNormalView() < normalView) {
      throw new InvariantViolation(
          node
              + " sent a message in view "
              + view
              + " with last normal view "
              + normalView
              + " before persisting that state; the durable state is "
              + durable);
    }
  }

  private void checkSinglePrimary(NodeId node, NodeId to, long view) {
    NodeId other = primaries.putIfAbsent(view, node);
    Check.that(
        other == null || other.equals(node),
        "%s acted as the primary of view %s, but that view has a different primary",
        node,
        view);
    recordNormalView(node, to, view);
  }

  /** Records that the sender has installed the log of this view. */
  private void recordNormalView(NodeId from, NodeId to, long view) {
    checkViewMonotonic(from, to, view);
    normalViews.computeIfAbsent(from, node -> new TreeSet<>()).add(view);
  }

  /** Checks that the view-number never decreases on a link. */
  private void checkViewMonotonic(NodeId from, NodeId to, long view) {
    long latest = views.getOrDefault(new DirectedLink(from, to), 0L);
    Check.that(latest <= view, "the view of %s decreased to " + view + " from %s", from, latest);
    views.put(new DirectedLink(from, to), view);
  }

  /**
   * Checks that the last normal view in a DoViewChange is at least the latest view in which the
   * sender acknowledged ops.
   */
  private void checkDoViewChange(NodeId from, NodeId to, DoViewChange change) {
    checkViewMonotonic(from, to, change.view());
    Long normal = normalViews.computeIfAbsent(from, node -> new TreeSet<>()).lower(change.view());
    Check.that(
        normal == null || change.lastNormalView() >= normal,
        "%s reported last normal view " + change.lastNormalView() + " after operating in view %s",
        from,
        "" + normal);
  }

  /** Checks that a view has a single, append-only log. */
  private void checkSingleLog(StartView start) {
    LogSummary before = logs.put(start.view(), start.log());
    if (before != null) {
      @Nullable String conflict = findConflict(before, start.log());
      Check.that(conflict == null, "conflicting logs in view %s: %s", start.view(), "" + conflict);
    }
  }

  private static @Nullable String findConflict(LogSummary one, LogSummary other) {
    long end = Math.min(one.op(), other.op());
    boolean comparable = end >= Math.max(one.base(), other.base());
    return comparable && one.viewAt(end) != other.viewAt(end) ? one + " and " + other : null;
  }
}
