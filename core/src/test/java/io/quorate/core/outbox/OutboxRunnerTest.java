// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.api.effect.Attempt;
import io.quorate.api.effect.Effect;
import io.quorate.api.effect.EffectOptions;
import io.quorate.api.statemachine.QueryContext;
import io.quorate.core.log.CommandKind;
import io.quorate.core.port.EffectHost;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.RoleChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the maximum age and the backoff of effects, with a real outbox and a manual clock. */
class OutboxRunnerTest {
  private static final Origin ID = new Origin(7, 0);
  private static final Duration MAX_AGE = Duration.ofHours(23);
  private static final Duration WEEKEND = Duration.ofDays(3);

  private record QueryTime(long index, long timeNanos) implements QueryContext {}

  private final Outbox outbox = new Outbox();
  private final List<EffectHost.Listener> attempts = new ArrayList<>();
  private EffectOptions options =
      EffectOptions.DEFAULT
          .withAtOnce(1)
          .withTimeout(Duration.ofSeconds(5))
          .withAttempts(10, Duration.ofSeconds(2), Duration.ofMinutes(5));
  private Optional<Duration> maxAge = Optional.of(MAX_AGE);
  private long epoch = 1;
  private long timeNanos;
  private final OutboxRunner runner =
      new OutboxRunner(
          GroupId.of("shop"),
          new RecordingHost(),
          new DirectReplica(),
          () -> new RoleChange(Role.LEADER, epoch, NodeId.of("n1"), "elected"),
          outbox::effectChanges,
          1024);

  @BeforeEach
  void beginFirstAttempt() {
    outbox.emit(ID, timeNanos, Effect.of("payments", new byte[0]));
    outbox.commit();
    advance(Duration.ZERO);
  }

  @Test
  void effectExpiresOnlyAfterMaxAge() {
    failOverAfter(MAX_AGE);
    assertThat(attempts).hasSize(2);
    failOverAfter(Duration.ofNanos(1));
    assertExpiredAfterAttempts(2);
  }

  @Test
  void effectsDoNotExpireByDefault() {
    maxAge = Optional.empty();
    failOverAfter(Duration.ofDays(1000));
    assertThat(attempts).hasSize(2);
  }

  @Test
  void oldDeadLetterIsSentOnlyAfterExpiryWasReported() {
    attempts.getLast().failed("504", true);
    advance(WEEKEND);
    retry();
    assertExpiredAfterAttempts(1);
    assertThat(effect().trouble()).endsWith("Last failure: 504");

    retry();
    assertThat(attempts).hasSize(2);
    attempts.getLast().done(null);
    advance(Duration.ZERO);
    assertThat(outbox.effects().get(ID)).isNull();
  }

  @Test
  void approvalCoversOneAttempt() {
    failOverAfter(WEEKEND);
    retry();
    attempts.getLast().failed("503", false);
    advance(Duration.ZERO);
    advance(options.firstPause());
    assertExpiredAfterAttempts(2);
  }

  @Test
  void approvalExpiresDuringOutage() {
    failOverAfter(WEEKEND);
    retry();
    failOverAfter(WEEKEND);
    assertExpiredAfterAttempts(2);
    assertThat(effect().trouble()).doesNotContain("Last failure");
  }

  @ParameterizedTest
  @CsvSource({"1, 2", "60, 60", "999999999999999999, 300"})
  void requestedDelayExtendsBackoffUpToMaximum(long requestedSeconds, long expectedSeconds) {
    attempts.getLast().retryAfter("429", Duration.ofSeconds(requestedSeconds));
    advance(Duration.ZERO);
    advance(Duration.ofSeconds(expectedSeconds).minusNanos(1));
    assertThat(attempts).hasSize(1);
    advance(Duration.ofNanos(1));
    assertThat(attempts).hasSize(2);
  }

  @Test
  void retriedDeadLetterWaitsForTheRunningEffectOfItsKey() {
    Origin first = emitTwoWithOneKey();
    attempts.getLast().failed("504", true);
    advance(Duration.ZERO);
    assertThat(attempts).hasSize(3);

    settle(new Settlement.Again(first, true));

    assertNextAttemptWaitsForAttempt(3);
  }

  @Test
  void droppedEffectBlocksItsKeyUntilItsAttemptEnds() {
    settle(new Settlement.Dropped(emitTwoWithOneKey()));

    assertNextAttemptWaitsForAttempt(2);
  }

  private Origin emitTwoWithOneKey() {
    options = options.withAtOnce(8);
    Origin first = new Origin(8, 0);
    outbox.emit(first, timeNanos, Effect.of("payments", "ann", new byte[0]));
    outbox.emit(new Origin(9, 0), timeNanos, Effect.of("payments", "ann", new byte[0]));
    outbox.commit();
    advance(Duration.ZERO);
    return first;
  }

  private void assertNextAttemptWaitsForAttempt(int count) {
    assertThat(attempts).hasSize(count);
    attempts.getLast().done(null);
    advance(Duration.ZERO);
    assertThat(attempts).hasSize(count + 1);
  }

  private void assertExpiredAfterAttempts(int count) {
    assertThat(attempts).hasSize(count);
    assertThat(effect().dead()).isTrue();
    assertThat(effect().trouble()).startsWith("maximum age exceeded: ");
  }

  private WaitingEffect effect() {
    return Objects.requireNonNull(outbox.effects().get(ID));
  }

  private void retry() {
    settle(new Settlement.Again(ID, false));
  }

  private void settle(Settlement settlement) {
    outbox.settle(settlement, 0, timeNanos, true, (command, trigger) -> true);
    advance(Duration.ZERO);
  }

  /**
   * Simulates a leader change after an outage, so that the outcome of the current attempt is never
   * logged.
   */
  private void failOverAfter(Duration outage) {
    epoch++;
    advance(outage);
  }

  /** Advances the clock, and then runs the outbox runner until it is idle. */
  private void advance(Duration time) {
    timeNanos += time.toNanos();
    for (int i = 0; i < 4; i++) {
      runner.turn(new Now(timeNanos, timeNanos));
    }
  }

  private final class RecordingHost implements EffectHost {
    @Override
    public Map<String, EffectOptions> types() {
      return Map.of("payments", options);
    }

    @Override
    public Optional<Duration> maxAge(String type) {
      return maxAge;
    }

    @Override
    public Running begin(String type, byte[] payload, Attempt attempt, Listener listener) {
      attempts.add(listener);
      return () -> {};
    }
  }

  private final class DirectReplica implements OutboxRunner.Replica {
    @Override
    public void query(OutboxQuery query, ReplySink sink, long tag) {
      sink.done(tag, 0, epoch, query.answer(outbox, new QueryTime(0, timeNanos)));
    }

    @Override
    public void submit(CommandKind kind, byte[] payload, ReplySink sink, long tag) {
      sink.done(
          tag,
          0,
          epoch,
          outbox
              .settle(Settlement.decode(payload), 0, timeNanos, true, (command, trigger) -> true)
              .encode());
    }
  }
}
