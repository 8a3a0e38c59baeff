// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import static io.quorate.core.apply.RecordingStateMachine.bytes;
import static io.quorate.core.outbox.Settlement.Result.CHANGED;
import static io.quorate.core.outbox.Settlement.Result.OVERTAKEN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.GroupId;
import io.quorate.api.effect.Effect;
import io.quorate.core.log.Bytes;
import io.quorate.core.log.CommandKind;
import io.quorate.core.log.Entry;
import io.quorate.core.outbox.EffectPage;
import io.quorate.core.outbox.Firing;
import io.quorate.core.outbox.Origin;
import io.quorate.core.outbox.Settlement;
import io.quorate.core.outbox.WaitingEffect;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.session.SessionLimits;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests timers and effects as part of the replicated state. */
class OutboxTest {
  private static final GroupId GROUP = GroupId.of("orders");
  private static final long NANOS_PER_SECOND = 1_000_000_000;
  private static final Origin START = new Origin(0, 0);

  private final TestLog log = new TestLog();
  private final RecordingStateMachine machine = new RecordingStateMachine();
  private final Applier applier = new Applier(GROUP, machine, SessionLimits.DEFAULT);
  private final ReplyCollector replies = new ReplyCollector();

  /** Collects the results and refusals of applied commands. */
  private static final class ReplyCollector implements Applier.ReplyHandler {
    final List<byte[]> results = new ArrayList<>();
    final List<Refusal> refusals = new ArrayList<>();

    @Override
    public void onResult(int ordinal, long index, long epoch, byte[] result) {
      results.add(result);
    }

    @Override
    public void onRejected(int ordinal, Refusal refusal) {
      refusals.add(refusal);
    }

    List<String> texts() {
      return results.stream().map(OutboxTest::text).toList();
    }
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }

  private void apply(String... commands) {
    for (String command : commands) {
      log.plain(command);
    }
    applier.apply(log.seal(), replies);
  }

  private byte[] apply(CommandKind kind, byte[] payload) {
    log.add(kind, payload);
    applier.apply(log.seal(), replies);
    return replies.results.getLast();
  }

  private byte[] settle(Settlement settlement) {
    return apply(CommandKind.EFFECT, settlement.encode());
  }

  /** Fires all due timers, as a leader would. */
  private void fireDue() {
    for (Firing firing : applier.outbox().timers().due(log.timeNanos, 100)) {
      apply(CommandKind.TIMER, firing.encode());
    }
  }

  private List<String> due(String type) {
    return applier.outbox().effects().due(type, log.timeNanos, 100).stream()
        .map(effect -> text(effect.effect().payload()))
        .toList();
  }

  private EffectPage page(boolean deadOnly) {
    var query = EffectPage.Query.decode(new EffectPage.Query(START, deadOnly).encode());
    return EffectPage.decode(
        query.answer(applier.outbox(), new ApplierTest.FixedQueryContext(log.timeNanos)));
  }

  private WaitingEffect first(String type) {
    return applier.outbox().effects().due(type, Long.MAX_VALUE, 1).get(0);
  }

  @Test
  void timerFiresOnceWhenDue() {
    apply("in 5 s alarm wake up");
    Firing firing = applier.outbox().timers().due(Long.MAX_VALUE, 1).get(0);

    log.timeNanos += 3 * NANOS_PER_SECOND;
    long early = Bytes.getLong(apply(CommandKind.TIMER, firing.encode()), 0);
    assertThat(machine.commands()).doesNotContain("wake up");
    assertThat(early).isBetween(NANOS_PER_SECOND, 2 * NANOS_PER_SECOND);

    log.timeNanos += early;
    assertThat(apply(CommandKind.TIMER, firing.encode())).isEmpty();
    // A new leader fires the same timer again, which must have no effect.
    assertThat(apply(CommandKind.TIMER, firing.encode())).isEmpty();
    assertThat(machine.commands()).containsOnlyOnce("wake up");
    assertThat(applier.outbox().timers().size()).isZero();
  }

  @Test
  void failedCommandsOfTimersAndEffectsAreReported() {
    List<String> reported = new ArrayList<>();
    applier.setFailureListener((message, cause) -> reported.add(message));
    apply("in 1 s alarm fail now", "do mail - hello");
    log.timeNanos += 2 * NANOS_PER_SECOND;
    assertThat(reported).isEmpty();

    fireDue();
    settle(new Settlement.Done(first("mail").origin(), RecordingStateMachine.bytes("fail now")));

    String failed =
        " failed and will not be retried: java.lang.IllegalStateException: injected failure";
    assertThat(reported)
        .containsExactly(
            "command 3 of timer \"alarm\"" + failed,
            "command 4 of effect 2.0 of type mail" + failed);
  }

  @Test
  void timersAreReplacedAndCancelledByName() {
    apply("in 1 s a first", "in 2 s a second", "in 1 s b never", "cancel b", "cancel b");
    assertThat(replies.texts()).endsWith("true", "false");
    log.timeNanos += 10 * NANOS_PER_SECOND;
    fireDue();
    assertThat(machine.commands()).contains("second").doesNotContain("first", "never");
  }

  @Test
  void timersFireInOrderAndCanScheduleTimers() {
    apply("in 2 s a in 1 s c last", "in 1 s b first");
    log.timeNanos += 3 * NANOS_PER_SECOND;
    fireDue();
    log.timeNanos += NANOS_PER_SECOND;
    fireDue();
    assertThat(machine.commands()).endsWith("first", "in 1 s c last", "last");
  }

  @Test
  void failedCommandLeavesNoTimerEffectOrEvent() {
    apply("in 1 s a first; in 2 s b second; publish before");

    apply("fail in 3 s a replaced; cancel b; in 1 s c new; cancel c; do p k 1; publish lost");
    apply("publish after");

    assertThat(applier.failureCount()).isOne();
    assertThat(due("p")).isEmpty();
    assertThat(DurableEventsTest.events(applier)).containsExactly("1.0 before", "3.0 after");
    assertThat(fireAll()).containsExactly("first", "second");
  }

  @Test
  void eventsHaveTheIndexOfTheirCommandInABatch() {
    apply("publish a b", "fail publish lost", "publish c");

    assertThat(DurableEventsTest.events(applier)).containsExactly("1.0 a", "1.1 b", "3.0 c");
  }

  @Test
  void commandMayPublishMoreEventsThanAreRetained() {
    int retained = applier.events().retention().countMax();
    apply("publish before");
    apply("publish x; ".repeat(retained) + "publish last");

    assertThat(applier.events().isGone(new Origin(2, 0))).isTrue();
    assertThat(applier.events().isGone(new Origin(2, 1))).isFalse();
    assertThat(applier.events().readFrom(new Origin(2, retained)))
        .singleElement()
        .satisfies(event -> assertThat(text(event.payload())).isEqualTo("last"));
  }

  @Test
  void failedCommandOfAnEarlierReleaseKeepsEverything() {
    log.released = true;
    apply("in 1 s a first; in 2 s b second");

    apply("fail in 3 s a replaced; cancel b; do p k 1; publish kept");

    assertThat(due("p")).containsExactly("1");
    assertThat(DurableEventsTest.events(applier)).containsExactly("2.0 kept");
    assertThat(fireAll()).containsExactly("replaced");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyAnEarlierReleaseMergesNamesWithUnpairedSurrogates(boolean released) {
    log.released = released;

    apply("cut 😀 first", "cut 🍎 second");

    assertThat(applier.failureCount()).isEqualTo(released ? 0 : 2);
    assertThat(fireAll()).isEqualTo(released ? List.of("second") : List.of());
  }

  @Test
  void failedCommandOfATimerKeepsOnlyItsScheduleCalls() {
    apply("in 9 s b other");
    applier
        .outbox()
        .schedule(START, "a", 0, bytes("fail in 5 s a again; cancel b; do p k 1; publish x"));
    applier.outbox().commit();

    fireDue();

    assertThat(due("p")).isEmpty();
    assertThat(DurableEventsTest.events(applier)).isEmpty();
    assertThat(fireAll()).containsExactly("again", "other");
  }

  @Test
  void failedResultOfAHandlerBecomesADeadLetter() {
    apply("do p k 1");
    Origin one = first("p").origin();
    var failing = new Settlement.Done(one, bytes("fail in 1 s a lost"));

    assertThat(settle(failing)).containsExactly(1);
    assertThat(settle(failing)).as("a duplicate").containsExactly(0);

    assertThat(applier.failureCount()).isOne();
    assertThat(applier.outbox().timers().size()).isZero();
    assertThat(page(true).effects().getFirst().trouble()).contains("executed", "command 2");
    assertThat(retry(one)).isEqualTo(CHANGED);
    settle(new Settlement.Done(one, bytes("paid")));
    assertThat(machine.commands()).endsWith("paid");
    assertThat(page(false).effects()).isEmpty();
  }

  @Test
  void failedResultOfAnEarlierReleaseCompletesItsEffect() {
    log.released = true;
    apply("do p k 1");
    settle(new Settlement.Done(first("p").origin(), bytes("fail now")));
    assertThat(page(false).effects()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void overtakenDeadLetterNeedsAForcedRetry(boolean emittedLater) {
    apply("do p ann grant");
    Origin grant = first("p").origin();
    if (emittedLater) {
      kill(grant);
    }
    apply("do p ann revoke");
    kill(grant);
    assertThat(retry(grant)).as("revoke may be in flight").isEqualTo(OVERTAKEN);
    settle(new Settlement.Done(first("p").origin(), null));

    assertThat(retry(grant)).isEqualTo(OVERTAKEN);
    assertThat(due("p")).isEmpty();
    settle(new Settlement.Again(grant, true));
    assertThat(due("p")).containsExactly("grant");
  }

  @Test
  void unrelatedEffectsDoNotOvertake() {
    apply("do p ann 1", "do p - 2");
    Origin keyed = new Origin(1, 0);
    Origin unkeyed = new Origin(2, 0);
    kill(keyed);
    kill(unkeyed);

    apply("do p ben 3", "do q ann 4", "do p - 5", "fail do p ann 6");

    assertThat(retry(keyed)).isEqualTo(CHANGED);
    assertThat(retry(unkeyed)).isEqualTo(CHANGED);
  }

  @Test
  void retriedLaterDeadLetterOvertakesAForcedOneThatDiedAgain() {
    apply("do p ann grant", "do p ann revoke");
    Origin grant = new Origin(1, 0);
    Origin revoke = new Origin(2, 0);
    kill(grant);
    kill(revoke);
    settle(new Settlement.Again(grant, true));
    kill(grant);

    assertThat(retry(revoke)).isEqualTo(CHANGED);
    settle(new Settlement.Done(revoke, null));
    assertThat(retry(grant)).isEqualTo(OVERTAKEN);
  }

  @Test
  void deadLetterOfAnEarlierReleaseCountsAsOvertaken() {
    log.released = true;
    apply("do p ann grant");
    Origin grant = first("p").origin();
    kill(grant);
    log.released = false;

    assertThat(retry(grant)).isEqualTo(OVERTAKEN);
  }

  private void kill(Origin effect) {
    settle(new Settlement.Died(effect, 1, "no answer"));
  }

  private Settlement.Result retry(Origin effect) {
    return Settlement.Result.decode(settle(new Settlement.Again(effect, false)));
  }

  /** Fires the pending timers, and returns their commands. */
  private List<String> fireAll() {
    int before = machine.commands().size();
    log.timeNanos += 100 * NANOS_PER_SECOND;
    fireDue();
    return machine.commands().subList(before, machine.commands().size());
  }

  @Test
  void effectCompletionIsAppliedOnce() {
    apply("do payments o1 5_EUR");
    Origin origin = first("payments").origin();
    assertThat(settle(new Settlement.Done(origin, bytes("paid o1")))).containsExactly(1);
    assertThat(settle(new Settlement.Done(origin, bytes("paid o1")))).containsExactly(0);
    assertThat(machine.commands()).containsOnlyOnce("paid o1");
    assertThat(due("payments")).isEmpty();
  }

  @Test
  void effectsAreOrderedOnlyWithinKey() {
    apply("do p a 1", "do p a 2", "do p b 3", "do p - 4", "do p - 5");
    assertThat(due("p")).containsExactly("1", "3", "4", "5");

    WaitingEffect one = first("p");
    settle(new Settlement.Failed(one.origin(), 1, 9 * NANOS_PER_SECOND, "busy"));
    assertThat(due("p")).containsExactly("3", "4", "5");
    log.timeNanos += 10 * NANOS_PER_SECOND;
    assertThat(due("p")).containsExactly("3", "4", "5", "1");

    settle(new Settlement.Died(one.origin(), 2, "no such card"));
    assertThat(due("p")).containsExactly("2", "3", "4", "5");
    assertThat(applier.outbox().effects().dead()).isEqualTo(1);
  }

  @Test
  void operatorCanRetryOrDropDeadLetters() {
    apply("do p a 1", "do p a 2");
    Origin one = first("p").origin();
    settle(new Settlement.Died(one, 1, "no such card"));
    assertThat(due("p")).containsExactly("2");

    settle(new Settlement.Again(one, true));
    assertThat(due("p"))
        .as("the retried effect returns to the head of its queue")
        .containsExactly("1");
    assertThat(first("p").failures()).isZero();
    assertThat(settle(new Settlement.Dropped(one))).containsExactly(1);
    assertThat(due("p")).containsExactly("2");
    assertThat(settle(new Settlement.Again(one, true))).containsExactly(0);
  }

  @Test
  void duplicateAttemptReportCountsOnce() {
    apply("do p a 1");
    Origin one = first("p").origin();
    assertThat(settle(new Settlement.Failed(one, 1, 0, "busy"))).containsExactly(1);
    assertThat(settle(new Settlement.Failed(one, 1, 0, "busy"))).containsExactly(0);
    assertThat(settle(new Settlement.Died(one, 1, "busy"))).containsExactly(0);
    assertThat(first("p").failures()).isEqualTo(1);
  }

  @Test
  void lateSuccessCompletesDeadLetter() {
    apply("do p a 1");
    Origin one = first("p").origin();
    settle(new Settlement.Died(one, 1, "no answer"));
    settle(new Settlement.Done(one, bytes("paid")));
    assertThat(machine.commands()).endsWith("paid");
    assertThat(applier.outbox().effects().dead()).isZero();
  }

  @Test
  void idempotencyKeyIsStableAndUnique() {
    apply("do p a 1", "do p b 1");
    WaitingEffect one = first("p");
    String key = one.idempotencyKey(GROUP);
    settle(new Settlement.Failed(one.origin(), 1, 0, "busy"));
    List<WaitingEffect> both = applier.outbox().effects().due("p", Long.MAX_VALUE, 2);
    assertThat(both)
        .extracting(each -> each.idempotencyKey(GROUP))
        .doesNotHaveDuplicates()
        .contains(key);
    assertThat(key).startsWith("orders/1.0-").matches("[!-~]+");
  }

  @Test
  void rejectsCommandForDifferentEpoch() {
    log.epoch = 7;
    log.add(CommandKind.UNDER_EPOCH, 0, 7, 0, bytes("seventh"));
    log.add(CommandKind.UNDER_EPOCH, 0, 6, 0, bytes("sixth"));
    applier.apply(log.seal(), replies);
    assertThat(machine.commands()).containsExactly("seventh");
    assertThat(replies.refusals.getLast().code()).isEqualTo(RefusalCode.EPOCH_OVER);
  }

  @Test
  void rejectsMalformedRecordsWithoutStateChange() {
    apply("do p a 1");
    for (CommandKind kind : List.of(CommandKind.EFFECT, CommandKind.TIMER)) {
      log.add(kind, new byte[] {99, 1});
      applier.apply(log.seal(), replies);
      assertThat(replies.refusals.getLast().code()).isEqualTo(RefusalCode.COMMAND_FAILED);
    }
    assertThat(due("p")).containsExactly("1");
  }

  @Test
  void effectListingIsPaginated() {
    for (int i = 0; i < 12; i++) {
      apply("do p k" + i + " " + "x".repeat(50_000));
    }
    settle(new Settlement.Died(first("p").origin(), 1, "no such card"));
    EffectPage first = page(false);
    assertThat(first.more()).isTrue();
    assertThat(first.effects()).hasSizeBetween(5, 7);
    assertThat(first.effects().get(0).trouble()).isEqualTo("no such card");
    assertThat(page(true).effects()).hasSize(1);
    assertThat(page(true).more()).isFalse();
  }

  @Test
  void rejectsInvalidNameLengths() {
    assertThatThrownBy(() -> Effect.of("x".repeat(257), new byte[0])).hasMessageContaining("257");
    assertThatThrownBy(() -> Effect.of("", new byte[0])).hasMessageContaining("1 to 256");
    apply("in 1 s " + "n".repeat(257) + " x");
    assertThat(replies.refusals.getLast().text()).contains("at most 256 characters, not 257");
  }

  /** The same entries must produce the same timers and effects, with or without a restore. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void snapshotsHoldTimersAndEffects(long seed) throws IOException {
    Random random = new Random(seed);
    for (int i = 0; i < 150; i++) {
      randomEntry(random);
    }
    RecordingStateMachine other = new RecordingStateMachine();
    Applier restored =
        TestSnapshot.of(applier).restoreInto(new Applier(GROUP, other, SessionLimits.DEFAULT));
    assertThat(TestSnapshot.of(restored).bytes()).isEqualTo(TestSnapshot.of(applier).bytes());
    int before = log.entries.size();
    for (int i = 0; i < 150; i++) {
      randomEntry(random);
    }
    for (Entry entry : log.entries.subList(before, log.entries.size())) {
      restored.apply(entry, null);
    }
    assertThat(other.lines()).isEqualTo(machine.lines()).hasSizeGreaterThan(200);
    assertThat(TestSnapshot.of(restored).bytes()).isEqualTo(TestSnapshot.of(applier).bytes());
  }

  private void randomEntry(Random random) {
    log.timeNanos += random.nextInt(1_000_000_000);
    String key = random.nextInt(3) == 0 ? "-" : "k" + random.nextInt(4);
    switch (random.nextInt(6)) {
      case 0 ->
          apply(
              "in %s s t%s fired%s"
                  .formatted(random.nextInt(9), random.nextInt(5), "!".repeat(random.nextInt(99))));
      case 1 -> apply("cancel t" + random.nextInt(5), "do q " + key + " x");
      case 2, 3 -> apply("do p " + key + " y", "do p " + key + " z");
      case 4 -> fireDue();
      default -> {
        List<WaitingEffect> waiting = new ArrayList<>(page(false).effects());
        if (!waiting.isEmpty()) {
          settle(randomSettlement(random, waiting.get(random.nextInt(waiting.size()))));
        }
      }
    }
  }

  private static Settlement randomSettlement(Random random, WaitingEffect effect) {
    Origin origin = effect.origin();
    return switch (random.nextInt(5)) {
      case 0 -> new Settlement.Done(origin, bytes("do q - again" + "!".repeat(random.nextInt(99))));
      case 1 -> new Settlement.Done(origin, random.nextBoolean() ? null : bytes("fail do p k1 x"));
      case 2 -> new Settlement.Failed(origin, effect.failures() + 1, NANOS_PER_SECOND, "bußy");
      case 3 -> new Settlement.Died(origin, effect.failures() + 1, "no");
      default -> new Settlement.Again(origin, random.nextBoolean());
    };
  }
}
