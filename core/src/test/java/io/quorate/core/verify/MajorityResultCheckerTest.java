// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.verify;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.core.group.Configuration;
import io.quorate.core.verify.MajorityResultChecker.Confirmed;
import io.quorate.core.verify.MajorityResultChecker.Diverged;
import io.quorate.core.verify.MajorityResultChecker.NoMajority;
import io.quorate.core.verify.MajorityResultChecker.UnresolvedMismatch;
import io.quorate.core.verify.MajorityResultChecker.Verdict;
import io.quorate.core.verify.MajorityResultChecker.Waiting;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class MajorityResultCheckerTest {
  private static final NodeId N1 = NodeId.of("n1");
  private static final NodeId N2 = NodeId.of("n2");
  private static final NodeId N3 = NodeId.of("n3");
  private static final Configuration VOTERS = Configuration.ofVoters(List.of(N1, N2, N3));

  private final ResultHistoryFixture own = new ResultHistoryFixture();
  private final ResultHistoryFixture second = new ResultHistoryFixture();
  private final ResultHistoryFixture third = new ResultHistoryFixture();
  private final Map<NodeId, MajorityResultChecker> peers = new TreeMap<>();
  private final List<VerificationMessage> responses = new ArrayList<>();
  private final MajorityResultChecker check =
      new MajorityResultChecker(
          N1,
          1,
          own.history,
          (to, request) -> Objects.requireNonNull(peers.get(to)).receive(N1, request, 0));

  private void connect(NodeId node, ResultHistoryFixture run, int version) {
    MajorityResultChecker peer =
        new MajorityResultChecker(
            node, version, run.history, (to, response) -> responses.add(response));
    peer.onConnected(N1, true);
    peers.put(node, peer);
    check.onConnected(node, true);
  }

  /**
   * Exchanges verification messages until any mismatch has been located as precisely as possible.
   */
  private Verdict exchange() {
    Verdict verdict = check.evaluate(VOTERS, false, 0);
    for (int i = 0; i < 5 && !(verdict instanceof Diverged); i++) {
      peers.forEach((node, peer) -> {
        peer.answerRequests();
        responses.forEach(response -> check.receive(node, response, 0));
        responses.clear();
      });
      verdict = check.evaluate(VOTERS, false, 0);
    }
    return verdict;
  }

  private Verdict runRound(int versionOfSecond) {
    connect(N2, second, versionOfSecond);
    connect(N3, third, 1);
    check.startRound();
    return exchange();
  }

  /** Lets only N2 confirm a round, and starts a routine round in which the peers' result is 2. */
  private void startRoutineRound(int ownResult) {
    List.of(own, second, third).forEach(run -> run.apply(1));
    connect(N2, second, 1);
    check.startRound();
    assertThat(exchange()).isEqualTo(new Confirmed());
    connect(N3, third, 1);
    own.apply(ownResult);
    second.apply(2);
    third.apply(2);
    check.startRound();
    check.askMajorityFirst(0);
  }

  private boolean asksThirdAt(long nowNanos) {
    check.evaluate(VOTERS, false, nowNanos);
    Objects.requireNonNull(peers.get(N3)).answerRequests();
    return !responses.isEmpty();
  }

  @Test
  void routineRoundAsksOnlyAMajority() {
    startRoutineRound(2);
    assertThat(asksThirdAt(0)).isFalse();
    assertThat(exchange()).isEqualTo(new Confirmed());
  }

  @Test
  void routineRoundAsksAllIfAPeerIsLate() {
    startRoutineRound(2);
    assertThat(asksThirdAt(0)).isFalse();
    assertThat(check.deadlineNanos()).isEqualTo(MajorityResultChecker.ASK_ALL_AFTER_NANOS);
    assertThat(asksThirdAt(check.deadlineNanos())).isTrue();
  }

  @Test
  void routineRoundAsksAllIfAPeerDisconnects() {
    startRoutineRound(2);
    check.onDisconnected(N2);
    assertThat(asksThirdAt(0)).isTrue();
  }

  @Test
  void routineRoundDetectsDivergenceWithoutWaiting() {
    startRoutineRound(9);
    assertThat(exchange()).isInstanceOf(Diverged.class);
  }

  @Test
  void largestCheckpointFitsInOnePage() {
    for (int i = 0; i < 700; i++) {
      own.apply(i);
      var checkpoint = ResultHashCheckpoint.of(own.history, own.history.last(), 1);
      assertThat(checkpoint.encodePadded()).hasSize(4096);
      assertThat(ResultHashCheckpoint.decode(checkpoint.encodePadded())).isEqualTo(checkpoint);
    }
  }

  @Test
  void majorityConfirmsDespiteOneMismatch() {
    own.apply(1, 2);
    second.apply(1, 2);
    third.apply(1, 9);

    assertThat(runRound(1)).isEqualTo(new Confirmed());
    assertThat(check.confirmedIndex()).isEqualTo(2);
  }

  @Test
  void divergedReplicaReportsExactIndex() {
    own.apply(IntStream.rangeClosed(1, 5000).map(i -> i == 4711 ? 0 : i).toArray());
    second.apply(IntStream.rangeClosed(1, 5000).toArray());
    third.apply(IntStream.rangeClosed(1, 5000).toArray());

    assertThat(runRound(1))
        .isEqualTo(new Diverged(List.of(N2, N3), new Divergence(false, 4710, 4711, 4711)));
  }

  @Test
  void threeDifferentResultsLeaveMismatchUnresolved() {
    own.apply(1);
    second.apply(2);
    third.apply(3);

    assertThat(runRound(1)).isInstanceOf(UnresolvedMismatch.class);
    assertThat(check.confirmedIndex()).isZero();
  }

  @Test
  void digestsDetectDivergenceWithEqualResults() {
    own.applyWithDigest(7, 1);
    second.applyWithDigest(8, 1);
    third.applyWithDigest(8, 1);

    assertThat(runRound(1)).isEqualTo(new Diverged(List.of(N2, N3), new Divergence(true, 0, 1, 8)));
  }

  @Test
  void peerWithDifferentVersionResolvesResultMismatch() {
    own.applyWithDigest(7, 1, 2);
    second.applyWithDigest(8, 1, 2);
    third.applyWithDigest(7, 1, 9);

    assertThat(runRound(2)).isEqualTo(new Confirmed());
  }

  @Test
  void peerWithDifferentVersionCannotResolveDigestMismatch() {
    own.applyWithDigest(7, 1);
    second.applyWithDigest(7, 1);
    third.applyWithDigest(9, 1);

    assertThat(runRound(2)).isInstanceOf(UnresolvedMismatch.class);
  }

  @Test
  void restoredPeerResolvesMismatchAfterItsSnapshot() {
    own.apply(1);
    third.apply(1);
    second.history.restart(own.history.last());
    own.apply(2);
    second.apply(2);
    third.apply(9);

    assertThat(runRound(1)).isEqualTo(new Confirmed());
  }

  @Test
  void restoredPeerCannotResolveMismatchBeforeItsSnapshot() {
    own.apply(1);
    third.apply(9);
    second.history.restart(own.history.last());
    List.of(own, second, third).forEach(run -> run.apply(2));

    assertThat(runRound(1)).isEqualTo(new UnresolvedMismatch(N3, new Divergence(false, 0, 1, 9)));
  }

  @Test
  void mismatchPersistsAcrossReconnectUntilPeerAgrees() {
    own.apply(1);
    third.apply(9);
    Verdict disputed = runRound(1);
    assertThat(disputed).isInstanceOf(UnresolvedMismatch.class);
    ResultHistoryFixture repaired = new ResultHistoryFixture();

    connect(N3, repaired, 1);

    assertThat(exchange()).isEqualTo(disputed);
    assertThat(check.evaluate(VOTERS, false, PeerVerificationState.TIMEOUT_NANOS))
        .isEqualTo(disputed);
    repaired.apply(1);
    assertThat(exchange()).isEqualTo(new Confirmed());
  }

  @Test
  void waitForLaggingPeersTimesOut() {
    own.apply(1);

    assertThat(runRound(1)).isEqualTo(new Waiting());
    assertThat(check.evaluate(VOTERS, false, PeerVerificationState.TIMEOUT_NANOS))
        .isEqualTo(new NoMajority());

    second.apply(1);
    assertThat(exchange()).isEqualTo(new Confirmed());
  }

  @Test
  void responseToEarlierRoundIsIgnored() {
    own.apply(1);
    own.apply(2);
    assertThat(runRound(1)).isEqualTo(new Waiting());

    VerificationMessage.Request earlier = new VerificationMessage.Request(1, 0, 1, 0);
    List<ResultHashSample> samples = own.history.sample(0, 1, 32);
    check.receive(N2, new VerificationMessage.Response(earlier, samples, 1, StateDigest.NONE), 0);

    assertThat(exchange()).isEqualTo(new Waiting());
  }

  @Test
  void skipsPeersThatDoNotVerify() {
    own.apply(1);
    check.onConnected(N2, false);
    check.onConnected(N3, false);
    check.startRound();

    assertThat(check.evaluate(VOTERS, true, 0)).isEqualTo(new NoMajority());
    assertThat(check.deadlineNanos()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void slowRoundGetsItsWholeTimeoutOnceItIsUrgent() {
    long timeout = PeerVerificationState.TIMEOUT_NANOS;
    startRoutineRound(2);
    check.setCongested(true);
    assertThat(asksThirdAt(timeout)).isTrue();
    responses.clear();
    assertThat(asksThirdAt(2 * timeout - 1)).isFalse();

    check.setCongested(false);

    assertThat(asksThirdAt(2 * timeout - 1)).isTrue();
    assertThat(check.evaluate(VOTERS, false, 5 * timeout / 2))
        .isEqualTo(new MajorityResultChecker.Waiting());
    assertThat(check.evaluate(VOTERS, false, 3 * timeout))
        .isEqualTo(new MajorityResultChecker.NoMajority());
  }
}
