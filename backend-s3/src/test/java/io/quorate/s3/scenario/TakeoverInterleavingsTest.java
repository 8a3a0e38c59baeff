// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.objectstore.Hold;
import io.quorate.sim.objectstore.SimRequest;
import io.quorate.sim.workload.KvClient.Pending;
import java.time.Duration;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Tests races between writes, fence markers and takeovers. */
public final class TakeoverInterleavingsTest extends S3ScenarioTestBase {
  private SimNode old;
  private long n;
  private Hold late;
  private Pending write;

  /** Starts a group, and holds the first attempts of its leader to write to slot n. */
  private void startAndHoldWrite(int nodes, int attempts) {
    old = start(nodes);
    n = nextSlot();
    late = bucket().hold(data().and(sentBy(old)).and(slot(n)), attempts);
    write = writeUntilHeld(late);
  }

  /**
   * Pauses the leader, and holds the fence markers of a takeover, which include slots n and n + 1.
   */
  private Hold pauseUntilFencing() {
    Hold markers = bucket().hold(fenceMarker(), 100);
    s.pause(old);
    s.until(
        () -> isHeld(markers, slot(n)) && isHeld(markers, slot(n + 1)),
        TIMEOUT,
        "fence markers are sent");
    return markers;
  }

  /** Crashes the leader, and holds the first root update of a candidate. */
  private Hold crashUntilClaim() {
    old = start(3);
    Hold claim = bucket().holdNext(takeoverUpdate());
    s.crash(old);
    s.until(claim::holds, TIMEOUT, "a candidate sends its root update");
    return claim;
  }

  /** The old leader's write arrives long after its slot was fenced, and must be rejected. */
  @Test
  public void latePutAfterTakeover() {
    startAndHoldWrite(3, 1);
    s.pause(old);
    awaitNewLeader(old);
    Pending other = s.client(2).put(1, 12);
    s.await(other);
    assertThat(endOf(1)).isEqualTo(n);
    assertThat(isData(2, n)).isTrue();

    late.release();
    assertThat(isFenceMarker(1, n)).isTrue();
    assertThat(s.count("s3.412 on a seal")).isEqualTo(1);
    s.resume(old);
    s.until(
        () -> s.count("s3.outcome not committed") > 0, TIMEOUT, "the old leader knows the outcome");
    s.await(write);
    s.check();
  }

  /**
   * The old leader's write arrives after the log has been truncated. It must be rejected, because
   * truncation keeps the fence marker that ended the old epoch.
   */
  @Test
  public void latePutAfterTruncation() {
    startAndHoldWrite(3, 1);
    s.pause(old);
    awaitNewLeader(old);
    truncateAbove(2, n + 4, 2);
    s.run(Duration.ofSeconds(2));
    assertThat(isFenceMarker(1, n)).as("the fence marker survives truncation").isTrue();

    late.release();
    assertThat(s.count("s3.412 on a seal")).isEqualTo(1);
    s.resume(old);
    s.await(write);
    s.check();
  }

  /**
   * The leader crashes after its write to slot n was lost but its write to slot n + 1 succeeded.
   * Slot n + 1 must not become part of the log.
   */
  @Test
  public void gapEndsTheEpoch() {
    startAndHoldWrite(3, 100);
    final Pending second = s.client(2).put(2, 12);
    s.until(() -> isData(1, n + 1), TIMEOUT, "slot n + 1 is durable");
    s.crash(old);
    late.drop();
    awaitNewLeader(old);
    assertThat(endOf(1)).isEqualTo(n);
    assertThat(s.count("s3.orphan above a seal")).isEqualTo(1);
    s.restart(old);
    s.await(write);
    s.await(second);
    s.check();
  }

  /**
   * The old leader's delayed write arrives just before the fence marker for its slot, so it is
   * committed.
   */
  @Test
  public void gapIsFilledDuringFencing() {
    startAndHoldWrite(3, 100);
    Hold markers = pauseUntilFencing();
    markers.release(slot(n + 1));
    late.release(request -> true);
    markers.release();
    awaitNewLeader(old);
    assertThat(endOf(1)).isEqualTo(n + 1);
    assertThat(isData(1, n)).isTrue();
    s.resume(old);
    s.await(write);
    assertThat(s.count("s3.outcome not committed")).isZero();
    s.check();
  }

  /**
   * A delayed fence marker is written to a slot that has already been truncated. The old leader
   * must not conclude that its write there failed.
   */
  @Test
  public void lateFenceMarkerOnDeletedData() {
    startAndHoldWrite(3, 100);
    Hold markers = pauseUntilFencing();
    late.releaseSilently();
    markers.release(slot(n).negate());
    markers.close();
    awaitNewLeader(old);
    assertThat(endOf(1)).isEqualTo(n + 1);
    truncateAbove(1, n, 2);
    markers.release();
    assertThat(isFenceMarker(1, n)).as("a stale fence marker exists below the watermark").isTrue();
    // The old leader finds the fence marker before it sees the new root.
    late.close();
    Hold roots = bucket().hold(sentBy(old).and(r -> r.key().equals(keys().root())), 1_000);
    s.resume(old);
    s.run(Duration.ofMillis(500));
    roots.close();
    roots.release();
    s.await(write);
    // The paused leader may reject other commands. Its write to slot n is committed, so the history
    // check fails if it reported that write as rejected.
    s.check();
  }

  /**
   * The leader truncates the log after a candidate has scanned it. The candidate's fence markers
   * are written to deleted slots, so the takeover must fail.
   */
  @Test
  public void truncationAbortsSlowTakeover() {
    SimNode leader = start(3);
    SimNode slow = s.follower(1);
    n = nextSlot();
    Hold markers = bucket().hold(fenceMarker().and(sentBy(slow)), 100);
    s.isolate(slow);
    s.until(markers::holds, TIMEOUT, "the slow follower starts a takeover");
    truncateAbove(1, n + 8, 2);
    assertThat(root().epoch()).isEqualTo(1);
    Hold claims = bucket().hold(takeoverUpdate().and(sentBy(slow)), 100);
    markers.release();
    assertThat(s.count("s3.junk seal below the watermark")).isPositive();
    s.run(Duration.ofSeconds(1));
    claims.release();
    s.heal();
    s.await(s.client(1).put(1, 11));
    assertThat(leader.isUp()).isTrue();
    s.check();
  }

  /**
   * Two candidates fence the log concurrently. Both must find the same end of the log, and only one
   * may become the leader.
   */
  @Test
  public void onlyOneOfTwoCandidatesWins() {
    old = start(3);
    final SimNode first = s.follower(1);
    final SimNode second = s.follower(2);
    n = nextSlot();
    Hold markers = bucket().hold(fenceMarker(), 100);
    Hold claims = bucket().hold(takeoverUpdate(), 100);
    s.partition(first);
    s.crash(old);
    s.until(
        () -> isHeld(markers, sentBy(first)) && isHeld(markers, sentBy(second)),
        TIMEOUT,
        "both candidates send fence markers");
    markers.release(sentBy(first).and(slot(n + 1)));
    markers.release(sentBy(second).and(slot(n)));
    markers.release();
    s.until(
        () -> isHeld(claims, sentBy(first)) && isHeld(claims, sentBy(second)),
        TIMEOUT,
        "both candidates send root updates");
    claims.release();
    s.heal();
    s.await(s.client(1).put(1, 11));
    assertThat(endOf(1)).isEqualTo(n);
    assertThat(s.count("s3.root replacement lost")).isPositive();
    s.check();
  }

  private static boolean isHeld(Hold hold, Predicate<SimRequest> matcher) {
    return hold.caught().stream().anyMatch(matcher);
  }

  /**
   * A candidate crashes right after it has updated the root manifest. Its epoch has no entries, so
   * the next takeover removes that epoch's segment.
   */
  @Test
  public void ambiguousTakeoverCasOfADeadCandidate() {
    Hold claim = crashUntilClaim();
    SimNode candidate = s.cluster().node(claim.caught().getFirst().node());
    claim.releaseSilently();
    s.crash(candidate);
    SimNode third = awaitNewLeader(candidate);
    assertThat(third).isNotSameAs(old);
    assertThat(root().epoch()).isEqualTo(3);
    assertThat(root().segments()).noneMatch(segment -> segment.epoch() == 2);
    assertThat(isFenceMarker(2, endOf(2))).isTrue();
    s.check();
  }

  /**
   * A crashed candidate's delayed update of the root manifest must fail once another replica has
   * taken over.
   */
  @Test
  public void lateTakeoverCas() {
    Hold claim = crashUntilClaim();
    SimNode candidate = s.cluster().node(claim.caught().getFirst().node());
    s.crash(candidate);
    SimNode third = awaitNewLeader(candidate);
    assertThat(root().epoch()).isEqualTo(2);
    claim.release();
    assertThat(root().leader().node()).isEqualTo(third.id());
    s.await(s.client(1).put(1, 11));
    s.check();
  }

  /** A restarted leader starts a new epoch, which fences off its own earlier writes. */
  @Test
  public void restartedLeaderFencesItsOldWrites() {
    startAndHoldWrite(1, 1);
    s.crash(old);
    s.restart(old);
    s.until(() -> s.cluster().leader() != null, TIMEOUT, "the node is the leader again");
    assertThat(root().epoch()).isEqualTo(2);
    assertThat(endOf(1)).isEqualTo(n);
    late.release();
    assertThat(isFenceMarker(1, n)).isTrue();
    s.await(write);
    s.check();
  }

  /**
   * A write that the leader sent before it restarted is committed if it reaches the store before
   * the old epoch is fenced.
   */
  @Test
  public void restartedLeaderKeepsWriteStoredBeforeFenceMarker() {
    startAndHoldWrite(1, 1);
    Hold markers = bucket().hold(fenceMarker(), 100);
    s.crash(old);
    s.restart(old);
    s.until(markers::holds, TIMEOUT, "the node sends fence markers");
    late.release();
    markers.release();
    s.until(() -> s.cluster().leader() != null, TIMEOUT, "the node is the leader again");
    assertThat(endOf(1)).isEqualTo(n + 1);
    s.await(write);
    s.check();
  }

  /**
   * A leader that is paused for several epochs is still blocked by the fence marker from the first
   * takeover.
   */
  @Test
  public void pausedLeaderStaysFencedAcrossEpochs() {
    startAndHoldWrite(3, 1);
    s.pause(old);
    for (int i = 0; i < 4; i++) {
      SimNode leader = awaitNewLeader(old);
      s.puts(2, 2, 10);
      s.crash(leader);
      awaitNewLeader(leader);
      s.restart(leader);
    }
    assertThat(root().epoch()).isGreaterThanOrEqualTo(5);
    late.release();
    assertThat(isFenceMarker(1, n)).isTrue();
    s.resume(old);
    s.await(write);
    s.check();
  }
}
