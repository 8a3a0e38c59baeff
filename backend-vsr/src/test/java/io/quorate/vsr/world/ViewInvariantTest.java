// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.world;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.NodeId;
import io.quorate.core.check.InvariantViolation;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.vsr.message.LogSummary;
import io.quorate.vsr.message.LogSummary.Run;
import io.quorate.vsr.message.VsrMessage;
import io.quorate.vsr.message.VsrMessage.Commit;
import io.quorate.vsr.message.VsrMessage.CommitOk;
import io.quorate.vsr.message.VsrMessage.DoViewChange;
import io.quorate.vsr.message.VsrMessage.Prepare;
import io.quorate.vsr.message.VsrMessage.PrepareOk;
import io.quorate.vsr.message.VsrMessage.StartView;
import io.quorate.vsr.message.VsrMessage.StartViewChange;
import io.quorate.vsr.protocol.log.Superblock;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the invariant checker directly, because correct VSR never triggers it in a simulation. */
final class ViewInvariantTest {
  private static final NodeId N1 = NodeId.of("n1");
  private static final NodeId N2 = NodeId.of("n2");
  private static final NodeId N3 = NodeId.of("n3");

  private final ViewInvariant invariant = new ViewInvariant();

  private static Prepare prepare(long view, long op, long timeNanos) {
    return new Prepare(
        view,
        0,
        Entry.control(EntryKind.TAKEOVER, op, view, 1, timeNanos, ChainHash.ROOT, new byte[0]));
  }

  private static Commit commit(long view) {
    return new Commit(view, 0, 0, 0, 1, Long.MAX_VALUE, 0, 0);
  }

  private static LogSummary log(long op, Run... runs) {
    return new LogSummary(0, 0, List.of(runs), op, null);
  }

  private static DoViewChange doViewChange(long view, long lastNormalView) {
    return new DoViewChange(view, lastNormalView, 0, log(0), 0, List.of(), List.of());
  }

  private void assertViolation(NodeId from, NodeId to, VsrMessage message, String reason) {
    assertThatThrownBy(() -> invariant.onLeave(from, to, message))
        .isInstanceOf(InvariantViolation.class)
        .hasMessageContaining(reason);
  }

  @Test // VRR §4.1 step 3: each op-number is assigned only once per view.
  void detectsOpPreparedTwiceInOneView() {
    invariant.onLeave(N2, N1, prepare(1, 5, 10));
    invariant.onLeave(N2, N3, prepare(1, 5, 10));
    assertViolation(N2, N1, prepare(1, 5, 11), "was already prepared with a different hash");
  }

  @Test // Sending a message before its view is durable is a violation, even if no crash follows.
  void detectsViewThatIsNotDurable() {
    byte[] behind = new Superblock(3, 2, false, null, false, List.of(), null).encode();

    for (VsrMessage message : List.of(doViewChange(4, 2), doViewChange(3, 3), commit(3))) {
      assertThatThrownBy(() -> invariant.onPromise(N1, N2, message, behind))
          .isInstanceOf(InvariantViolation.class)
          .hasMessageContaining("before persisting that state");
    }
    assertThatCode(() -> invariant.onPromise(N1, N2, doViewChange(3, 2), behind))
        .doesNotThrowAnyException();
  }

  @Test // VRR §4: each view has only one primary.
  void detectsSecondPrimary() {
    invariant.onLeave(N2, N1, commit(1));
    assertViolation(
        N3,
        N1,
        commit(1),
        "n3 acted as the primary of view 1, but that view has a different primary");
  }

  @Test // VRR §4: only the primary of a view may send StartView.
  void detectsStartViewFromSecondPrimary() {
    invariant.onLeave(N2, N1, prepare(1, 1, 10));
    assertViolation(N1, N3, new StartView(1, 0, log(0), 0), "n1 acted as the primary of view 1");
  }

  @Test // Rule: Persist before responding
  void detectsAckInEarlierView() {
    invariant.onLeave(N1, N2, new PrepareOk(4, 1, null, 0));
    assertViolation(
        N1, N2, new CommitOk(1, 1, null, 0, 1, false), "the view of n1 decreased to 1 from 4");
  }

  @Test // After sending DoViewChange, a replica must not acknowledge ops in an earlier view.
  void detectsAckInEarlierViewAfterDoViewChange() {
    invariant.onLeave(N1, N2, doViewChange(4, 1));
    assertViolation(N1, N2, new PrepareOk(1, 1, null, 0), "the view of n1 decreased to 1 from 4");
  }

  @Test // Rule: Persist before responding
  void detectsReportedLogOlderThanAcknowledgement() {
    invariant.onLeave(N1, N3, new PrepareOk(2, 1, null, 0));
    assertViolation(
        N1, N2, doViewChange(4, 1), "n1 reported last normal view 1 after operating in view 2");
  }

  @Test // A view in which the sender was primary also counts as a normal view.
  void detectsReportedLogOlderThanOwnView() {
    invariant.onLeave(N2, N1, commit(1));
    assertViolation(
        N2, N3, doViewChange(2, 0), "n2 reported last normal view 0 after operating in view 1");
  }

  @Test // VRR §4.2 step 4: all StartView messages of a view must describe consistent logs.
  void detectsConflictingLogsInOneView() {
    invariant.onLeave(N2, N1, new StartView(4, 0, log(3, new Run(1, 1)), 0));
    assertViolation(
        N2,
        N3,
        new StartView(4, 0, log(3, new Run(1, 1), new Run(3, 2)), 0),
        "conflicting logs in view 4");
  }

  @Test // VRR §4.2 step 1: a replica may vote only for a view later than its current one.
  void detectsVoteForEarlierView() {
    assertViolation(
        N1, N2, new StartViewChange(3, 3, false), "n1 voted for a view that is not later");
  }

  // Messages that wait for the same fsync may be reordered if they have different receivers, so the
  // checker must accept that.
  @Test
  void allowsValidMessages() {
    assertThatCode(
            () -> {
              invariant.onLeave(N2, N1, new StartView(1, 0, log(1, new Run(1, 1)), 0));
              invariant.onLeave(N2, N3, new StartView(1, 0, log(2, new Run(1, 1)), 0));
              invariant.onLeave(N2, N1, prepare(1, 1, 10));
              invariant.onLeave(N1, N2, new PrepareOk(1, 1, null, 0));
              invariant.onLeave(N1, N3, doViewChange(2, 1));
              invariant.onLeave(N1, N2, new CommitOk(1, 1, null, 0, 1, false));
              invariant.onLeave(N1, N2, new StartViewChange(1, 3, false));
              invariant.onLeave(N3, N1, commit(2));
              invariant.onLeave(N3, N1, prepare(2, 1, 99));
              invariant.onLeave(N1, N3, doViewChange(5, 1));
            })
        .doesNotThrowAnyException();
  }
}
