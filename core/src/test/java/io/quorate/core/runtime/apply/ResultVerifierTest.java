// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.apply.Applier;
import io.quorate.core.group.Configuration;
import io.quorate.core.log.Entry;
import io.quorate.core.metrics.ConsensusMetrics;
import io.quorate.core.port.SmallFile;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.RoleChange;
import io.quorate.core.runtime.ReplicaObserver;
import io.quorate.core.runtime.shared.ApplyQueue;
import io.quorate.core.runtime.shared.HaltController;
import io.quorate.core.verify.ResultHashCheckpoint;
import io.quorate.core.verify.ResultHashSample;
import io.quorate.core.verify.ResultHistoryFixture;
import io.quorate.core.verify.StateDigest;
import io.quorate.core.verify.VerificationMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests result verification on a replica that is the only voter and the leader of epoch 2. */
final class ResultVerifierTest {
  private static final NodeId SELF = NodeId.of("n1");
  private static final RoleChange LEADER = new RoleChange(Role.LEADER, 2, SELF, "elected");
  private static final long SECOND = 1_000_000_000;

  private final Applier applier = new ScriptedStateMachine().newApplier();
  private final ResultHistoryFixture log = new ResultHistoryFixture();
  private final MemoryFile file = new MemoryFile();
  private Runnable duringTurn = () -> {};
  private final List<VerificationMessage> sent = new ArrayList<>();
  private List<NodeId> voters = List.of(SELF);
  private boolean objectStore;
  private int wakeUps;
  private long pacingNanos;

  private ResultVerifier newVerifier() {
    return new ResultVerifier(
        new ResultVerifier.Setup(
            () -> pacingNanos,
            () -> false,
            SELF,
            true,
            objectStore,
            new ResultHashFile(file),
            () -> {
              duringTurn.run();
              return Configuration.ofVoters(voters);
            },
            (peer, message) -> sent.add(message)),
        1,
        applier.history(),
        () -> LEADER,
        new HaltController(new ReplicaObserver() {}, (role, why) -> {}),
        () -> wakeUps++);
  }

  @Test
  void failuresFromBeforeABackendSwitchAreCountedOnce() {
    ScriptedStateMachine machine = new ScriptedStateMachine();
    machine.duringApply =
        () -> {
          throw new IllegalArgumentException("injected failure");
        };
    Applier shared = machine.newApplier();
    var watchdog = new ApplyWatchdog(shared, new ApplyQueue(), Duration.ofSeconds(1));
    var metrics = new ConsensusMetrics();
    var guard = new ApplyHealthChecker(shared, newVerifier(), watchdog, () -> LEADER, metrics);
    shared.apply(log.apply(0), null);
    guard.reportProgress();

    new ApplyHealthChecker(shared, newVerifier(), watchdog, () -> LEADER, metrics).reportProgress();

    assertThat(metrics.commandsFailed().sum()).isEqualTo(1);
  }

  @Test
  void pacingPostponesRoutineRounds() {
    pacingNanos = 2 * SECOND;
    ResultVerifier verifier = newVerifier();
    applier.apply(log.apply(0), null);
    verifier.turn(new Now(0, 0));
    assertThat(verifier.turn(new Now(SECOND, 0))).isEqualTo(3 * SECOND);
    assertThat(verifier.verifiedIndex()).isZero();
    verifier.turn(new Now(3 * SECOND, 0));
    assertThat(verifier.verifiedIndex()).isEqualTo(1);
  }

  @Test
  void pacingDoesNotPostponeRequestedRounds() {
    pacingNanos = 2 * SECOND;
    ResultVerifier verifier = newVerifier();
    applier.apply(log.apply(0), null);
    verifier.turn(new Now(4 * SECOND, 0));
    verifier.turn(new Now(5 * SECOND, 0));
    assertThat(verifier.allows(1)).isFalse();
    verifier.turn(new Now(5 * SECOND, 0));
    assertThat(verifier.allows(1)).isTrue();
  }

  @Test
  void wakesCallerThatRacesWithVerification() {
    ResultVerifier verifier = newVerifier();
    applier.apply(log.apply(0), null);
    verifier.turn(new Now(0, 0));
    duringTurn = () -> assertThat(verifier.allows(1)).isFalse();
    verifier.turn(new Now(SECOND, 0));
    duringTurn = () -> {};

    verifier.turn(new Now(SECOND, 0));

    assertThat(wakeUps).isEqualTo(1);
    assertThat(verifier.allows(1)).isTrue();
  }

  @Test
  void checkpointOfReplacedLogDoesNotBlockLeader() {
    ResultHistoryFixture replaced = new ResultHistoryFixture();
    for (int i = 0; i < 5; i++) {
      replaced.history.append(replaced.next(2, 1), new int[] {i}, StateDigest.NONE);
    }
    file.replace(replaced.record().encode());
    ResultVerifier verifier = newVerifier();
    ApplyWatchdog watchdog = new ApplyWatchdog(applier, new ApplyQueue(), Duration.ofSeconds(1));
    ApplyHealthChecker guard =
        new ApplyHealthChecker(applier, verifier, watchdog, () -> LEADER, new ConsensusMetrics());
    Entry inherited = log.apply(0);
    assertThat(guard.canApply(inherited)).isTrue();
    applier.apply(inherited, null);
    guard.onApplied(inherited);
    Entry own = log.next(2, 1);

    assertThat(guard.canApply(own)).isFalse();
    verifier.turn(new Now(0, 0));

    assertThat(guard.canApply(own)).isTrue();
    assertThat(guard.suspensionReason()).isNull();
  }

  @Test
  void savesNoCheckpointAfterMismatchedPeerLeaves() {
    objectStore = true;
    NodeId peer = NodeId.of("n2");
    ResultVerifier verifier = newVerifier();
    verifier.onConnected(peer, true);
    applier.apply(log.apply(0), null);
    verifier.turn(new Now(0, 0));
    verifier.turn(new Now(SECOND, 0));
    var request = (VerificationMessage.Request) sent.getLast();
    List<ResultHashSample> different =
        List.of(new ResultHashSample(0, 0), new ResultHashSample(1, 42));
    verifier.receive(
        peer, new VerificationMessage.Response(request, different, 1, StateDigest.NONE));
    verifier.turn(new Now(SECOND, 0));
    assertThat(verifier.divergenceWarning()).contains("differs");

    verifier.onDisconnected(peer);

    assertThat(flush(verifier)).isNull();
    assertThat(file.read()).isNull();
    assertThat(verifier.allows(1)).isTrue();
  }

  @Test
  void leaderWithoutPeersPublishesOnlyReturnedResults() {
    objectStore = true;
    ResultVerifier verifier = newVerifier();
    applier.apply(log.apply(0, 0), null);
    assertThat(verifier.allowsLeading(2)).isFalse();
    verifier.turn(new Now(0, 0));
    applier.history().append(log.apply(0), new int[1], StateDigest.NONE);
    // A peer's confirmation of a later command must not count as a confirmation of earlier
    // commands.
    NodeId peer = NodeId.of("n2");
    verifier.onConnected(peer, true);
    assertThat(verifier.allows(3)).isFalse();
    verifier.turn(new Now(0, 0));
    var request = (VerificationMessage.Request) sent.getLast();
    List<ResultHashSample> equal = List.of(new ResultHashSample(2, 0), new ResultHashSample(3, 0));
    verifier.receive(peer, new VerificationMessage.Response(request, equal, 1, StateDigest.NONE));

    assertThat(flush(verifier).samples())
        .extracting(ResultHashSample::index)
        .containsExactly(2L, 3L);
  }

  @Test
  void leaderWithOtherMembersPublishesOnlyWhatTheyConfirmed() {
    NodeId peer = NodeId.of("n2");
    objectStore = true;
    voters = List.of(SELF, peer);
    ResultVerifier verifier = newVerifier();
    applier.apply(log.apply(0, 0), null);
    assertThat(verifier.allows(2)).isFalse();
    verifier.turn(new Now(0, 0));
    applier.history().append(log.apply(0), new int[1], StateDigest.NONE);
    verifier.onConnected(peer, true);
    assertThat(verifier.allows(3)).isFalse();
    verifier.turn(new Now(0, 0));
    var request = (VerificationMessage.Request) sent.getLast();
    List<ResultHashSample> equal = List.of(new ResultHashSample(2, 0), new ResultHashSample(3, 0));
    verifier.receive(peer, new VerificationMessage.Response(request, equal, 1, StateDigest.NONE));
    verifier.turn(new Now(0, 0));

    verifier.onDisconnected(peer);
    applier.history().append(log.apply(0), new int[1], StateDigest.NONE);

    assertThat(flush(verifier).samples())
        .extracting(ResultHashSample::index)
        .containsExactly(2L, 3L);
  }

  private static @Nullable ResultHashCheckpoint flush(ResultVerifier verifier) {
    List<@Nullable ResultHashCheckpoint> records = new ArrayList<>();
    verifier.flush(Duration.ZERO, records::add);
    verifier.turn(new Now(SECOND, 0));
    return records.getFirst();
  }

  @Test
  void savesConfirmedResultsAndBecomesIdle() {
    ResultVerifier verifier = newVerifier();
    applier.apply(log.apply(0, 0), null);

    long due = verifier.turn(new Now(0, 0));

    assertThat(verifier.turn(new Now(due, 0))).isEqualTo(Long.MAX_VALUE);
    assertThat(new ResultHashFile(file).load())
        .isEqualTo(ResultHashCheckpoint.of(applier.history(), applier.history().last(), 1));
  }

  private static final class MemoryFile implements SmallFile {
    private byte @Nullable [] content;

    @Override
    public byte @Nullable [] read() {
      return content;
    }

    @Override
    public void replace(byte[] bytes) {
      content = bytes;
    }
  }
}
