// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.outbox;

import io.quorate.api.effect.Effect;
import io.quorate.core.log.Bytes;
import io.quorate.core.log.CommandKind;
import java.nio.charset.StandardCharsets;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The pending timers and side effects of a group. The same entries produce the same content on
 * every replica. Confined to the apply loop.
 */
public final class Outbox {
  private static final byte[] EMPTY = {};

  private final Timers timers = new Timers();
  private final WaitingEffects effects = new WaitingEffects();
  private long effectChanges;

  /** Returns the pending timers. */
  public Timers timers() {
    return timers;
  }

  /** Returns the pending side effects. */
  public WaitingEffects effects() {
    return effects;
  }

  /** Returns a counter that increases whenever the side effects change. */
  public long effectChanges() {
    return effectChanges;
  }

  /** See {@link io.quorate.api.statemachine.ApplyContext#schedule}. */
  public void schedule(Origin origin, String name, long dueNanos, byte[] command) {
    timers.put(new Timer(normalize(name), origin, dueNanos, command.clone()));
  }

  /** See {@link io.quorate.api.statemachine.ApplyContext#cancel}. */
  public boolean cancel(String name) {
    return timers.cancel(normalize(name));
  }

  /** See {@link io.quorate.api.statemachine.ApplyContext#emit}. */
  public void emit(Origin origin, long timeNanos, Effect effect) {
    Effect own =
        new Effect(normalize(effect.type()), normalize(effect.key()), effect.payload().clone());
    effects.add(WaitingEffect.of(origin, timeNanos, own));
    effectChanges++;
  }

  /** Replaces unpaired surrogates, so that the text is the same after a snapshot is restored. */
  private static String normalize(String text) {
    return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
  }

  /**
   * Applies a {@code TIMER} or {@code EFFECT} record.
   *
   * @param timeNanos the consensus time of the record
   * @param commands executes a command, given a description of its timer or effect, and discards
   *     its result. A failure is counted like any other command failure
   * @return the result for the proposer
   * @throws IllegalArgumentException if the payload is malformed
   */
  public byte[] apply(
      CommandKind kind, byte[] payload, long timeNanos, BiConsumer<byte[], String> commands) {
    return kind == CommandKind.TIMER
        ? fire(Firing.decode(payload), timeNanos, commands)
        : settle(Settlement.decode(payload), timeNanos, commands);
  }

  /**
   * Fires a timer. Returns the encoded number of remaining nanoseconds if it is not yet due, or an
   * empty array if it fired or no longer exists.
   */
  private byte[] fire(Firing firing, long timeNanos, BiConsumer<byte[], String> commands) {
    Timer timer = timers.find(firing);
    if (timer == null) {
      return EMPTY;
    }
    if (timer.dueNanos() > timeNanos) {
      byte[] early = new byte[Long.BYTES];
      Bytes.putLong(early, 0, timer.dueNanos() - timeNanos);
      return early;
    }
    timers.cancel(timer.name());
    commands.accept(timer.command().clone(), "timer \"" + timer.name() + "\"");
    return EMPTY;
  }

  /**
   * Applies the outcome of a side effect, or an operator's action on it. Returns one byte: 1 if the
   * effect changed, otherwise 0.
   */
  private byte[] settle(
      Settlement settlement, long timeNanos, BiConsumer<byte[], String> commands) {
    WaitingEffect effect = effects.get(settlement.origin());
    WaitingEffect next = effect == null ? null : next(effect, settlement, timeNanos);
    if (effect == null || effect.equals(next)) {
      return noSuchEffect();
    }
    effectChanges++;
    if (next == null) {
      effects.remove(effect);
    } else {
      effects.replace(effect, next);
    }
    if (settlement instanceof Settlement.Done done && done.answer() != null) {
      commands.accept(
          done.answer(), "effect " + effect.origin() + " of type " + effect.effect().type());
    }
    return new byte[] {1};
  }

  /**
   * Returns the encoded result of a {@link Settlement} command whose side effect does not exist or
   * was not changed.
   */
  public static byte[] noSuchEffect() {
    return new byte[] {0};
  }

  /**
   * Returns the state of a side effect after the given outcome or operator action, or null if the
   * effect is completed or dropped.
   */
  private static @Nullable WaitingEffect next(
      WaitingEffect effect, Settlement settlement, long timeNanos) {
    return switch (settlement) {
      case Settlement.Done done -> null;
      case Settlement.Dropped dropped -> null;
      case Settlement.Again again -> effect.afterManualRetry(timeNanos);
      case Settlement.Failed failed ->
          isNext(effect, failed.attempt())
              ? effect.afterFailure(timeNanos + failed.pauseNanos(), failed.trouble())
              : effect;
      case Settlement.Died died ->
          isNext(effect, died.attempt()) ? effect.asDeadLetter(died.trouble()) : effect;
    };
  }

  /**
   * Returns true if {@code attempt} is the next attempt whose outcome has not been recorded. This
   * filters out duplicates, since two leaders may report the same attempt.
   */
  private static boolean isNext(WaitingEffect effect, int attempt) {
    return !effect.dead() && attempt == effect.failures() + 1;
  }

  /** Returns a copy for a snapshot, or null if the outbox is empty. */
  public @Nullable FrozenOutbox freeze() {
    return timers.size() == 0 && effects.size() == 0
        ? null
        : new FrozenOutbox(timers.toArray(), effects.toArray());
  }
}
