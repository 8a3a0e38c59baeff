// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.outside;

import io.quorate.api.NodeId;
import io.quorate.api.effect.Attempt;
import io.quorate.api.effect.EffectOptions;
import io.quorate.sim.trace.TraceKind;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A simulated external service that executes effects. Its record of calls survives crashes of the
 * group. It deduplicates by idempotency key, and returns the original response for a duplicate.
 *
 * <p>Calls take time, and continue if the caller crashes. Some are lost, some are rejected, and
 * some succeed but lose their response.
 */
public final class Receiver {
  /** The effect type that the workload uses for effects without an ordering key. */
  public static final String FREE = "mail";

  /**
   * The effect type that the workload uses for effects that must be executed in order for each key.
   */
  public static final String IN_LINE = "pay";

  private static final long PROMPT_NANOS = 1_000_000;

  /** A listener that is notified of every attempt to execute an effect. */
  public interface Watcher {
    /**
     * Called when a replica attempts to execute an effect, before the receiver processes the call.
     */
    void onAttempt(NodeId from, String type, byte[] payload, Attempt attempt);
  }

  /** Receives the outcome of a call, unless the response is lost. */
  interface ResponseCallback {
    /** Called when the effect succeeds. The response may be null. */
    void done(byte @Nullable [] answer);

    /** Called when the call fails. The effect may still have been executed. */
    void failed(String reason, boolean permanent);
  }

  /** The outcome of a call. */
  private enum CallOutcome {
    DONE,
    DONE_UNHEARD,
    DONE_CALLED_FAILED,
    LOST,
    REFUSED,
    REFUSED_FOR_GOOD;

    boolean arrives() {
      return this != LOST;
    }

    boolean isDone() {
      return this == DONE || this == DONE_UNHEARD || this == DONE_CALLED_FAILED;
    }
  }

  /** A record of one received call. */
  private record CallRecord(String key, long epoch, int number, long nanos, CallOutcome result) {}

  private final World world;
  private final Watcher watcher;
  private final SimRandom random;
  private final Map<String, EffectOptions> types = new TreeMap<>();
  private final Map<String, Function<byte[], byte @Nullable []>> responders = new TreeMap<>();
  private final List<CallRecord> receivedCalls = new ArrayList<>();
  private final Set<String> done = new HashSet<>();
  private final long meanNanos;
  private double failureRate;
  private boolean rejectAll;
  private Optional<Duration> maxAge = Optional.empty();

  /** Creates a receiver whose behavior and retry options are derived from the seed. */
  public Receiver(World world, Watcher watcher) {
    this(world, watcher, Map.of(FREE, Receiver::responseFor, IN_LINE, Receiver::responseFor));
  }

  /**
   * Creates a receiver for the effects of a user's state machine.
   *
   * @param responders for each effect type, maps a payload to its response, or to null for none
   */
  public Receiver(World world, Map<String, Function<byte[], byte @Nullable []>> responders) {
    this(world, (from, type, payload, attempt) -> {}, responders);
  }

  private Receiver(
      World world, Watcher watcher, Map<String, Function<byte[], byte @Nullable []>> responders) {
    this.world = world;
    this.watcher = watcher;
    this.random = world.random("receiver");
    this.meanNanos = random.logBetween(PROMPT_NANOS, 300_000_000);
    this.failureRate = random.chance(0.3) ? 0 : random.unit() * 0.7;
    this.responders.putAll(responders);
    this.responders.keySet().forEach(type -> types.put(type, randomOptions()));
  }

  private EffectOptions randomOptions() {
    return new EffectOptions(
        1 + random.below(4),
        Duration.ofMillis(random.logBetween(20, 2_000)),
        2 + random.below(6),
        Duration.ofMillis(random.logBetween(2, 200)),
        Duration.ofMillis(random.logBetween(200, 2_000)));
  }

  /** Returns the supported effect types and their options. */
  public Map<String, EffectOptions> types() {
    return types;
  }

  /** Sets the maximum age of effects of all types. There is no limit by default. */
  public void setMaxAge(Duration age) {
    maxAge = Optional.of(age);
  }

  Optional<Duration> maxAge() {
    return maxAge;
  }

  /** Makes all further calls succeed promptly. */
  public void heal() {
    failureRate = 0;
    rejectAll = false;
  }

  /** Rejects all calls until the receiver is healed. */
  public void refuse() {
    rejectAll = true;
  }

  /** Heals the receiver and sets the options of all effect types. Used by test scenarios. */
  public void begin(EffectOptions options) {
    heal();
    types.replaceAll((type, drawn) -> options);
  }

  /** Returns true if the effect with this key was executed. */
  public boolean hasDone(String key) {
    return done.contains(key);
  }

  /** Lists all received calls, for reports. */
  @Override
  public String toString() {
    return receivedCalls.toString();
  }

  void call(NodeId from, String type, byte[] payload, Attempt attempt, ResponseCallback caller) {
    world.coverage().hit("effect.attempted");
    world.trace(TraceKind.EFFECT, from.value(), attempt, attempt.number());
    watcher.onAttempt(from, type, payload, attempt);
    CallOutcome outcome = rejectAll ? CallOutcome.REFUSED : randomOutcome();
    long mean = failureRate == 0 ? PROMPT_NANOS : meanNanos;
    long thereNanos = random.exponential(mean);
    long backNanos = random.exponential(mean);
    if (!outcome.arrives()) {
      world.coverage().hit("effect.call lost");
      return;
    }
    world.after(
        thereNanos,
        () -> {
          recordCall(attempt, outcome);
          if (outcome != CallOutcome.DONE_UNHEARD) {
            world.after(backNanos, () -> respond(type, payload, outcome, caller));
          }
        });
  }

  private CallOutcome randomOutcome() {
    return random.chance(failureRate)
        ? random.pick(Arrays.asList(CallOutcome.values()))
        : CallOutcome.DONE;
  }

  private void recordCall(Attempt attempt, CallOutcome outcome) {
    CallRecord line =
        new CallRecord(attempt.key(), attempt.epoch(), attempt.number(), world.now(), outcome);
    receivedCalls.add(line);
    world.trace(TraceKind.EFFECT, "receiver", line, outcome.ordinal());
    if (outcome.isDone() && !done.add(attempt.key())) {
      world.coverage().hit("effect.repeated");
    }
  }

  private void respond(String type, byte[] payload, CallOutcome outcome, ResponseCallback caller) {
    if (outcome == CallOutcome.DONE) {
      caller.done(Objects.requireNonNull(responders.get(type)).apply(payload));
    } else {
      caller.failed("the receiver says " + outcome, outcome == CallOutcome.REFUSED_FOR_GOOD);
    }
  }

  /**
   * Encodes the payload of an effect.
   *
   * @param answered whether the receiver returns {@code answer} on success
   * @param answer a command, which also identifies the effect
   */
  public static byte[] payload(boolean answered, byte[] answer) {
    byte[] payload = new byte[1 + answer.length];
    payload[0] = (byte) (answered ? 1 : 0);
    System.arraycopy(answer, 0, payload, 1, answer.length);
    return payload;
  }

  /** Extracts the encoded command from an effect payload. */
  public static byte[] content(byte[] payload) {
    return Arrays.copyOfRange(payload, 1, payload.length);
  }

  private static byte @Nullable [] responseFor(byte[] payload) {
    return payload[0] == 0 ? null : content(payload);
  }
}
