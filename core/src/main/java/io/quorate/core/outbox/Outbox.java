// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.outbox;

import io.quorate.api.effect.Effect;
import io.quorate.core.log.Bytes;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The pending timers and side effects of a group. The same entries produce the same content on
 * every replica. Each command ends with {@link #commit} or {@link #rollBack}. Confined to the apply
 * loop.
 */
public final class Outbox {
  private static final byte[] EMPTY = {};

  /** The start of a dead letter's reason. It is stored in snapshots, so it must not change. */
  private static final String RESULT_FAILED =
      "executed, but apply() threw for its result, command ";

  /** Applies the commands of timers and handlers. */
  public interface Commands {
    /**
     * Applies a command, and discards its result. Returns false if it was rolled back.
     *
     * @param trigger describes the timer or effect
     */
    boolean execute(byte[] command, String trigger);
  }

  private final Timers timers = new Timers();
  private final WaitingEffects effects = new WaitingEffects();
  private final OutboxTransaction transaction = new OutboxTransaction(timers, effects);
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
    transaction.schedule(new Timer(normalize(name), origin, dueNanos, command.clone()));
  }

  /** See {@link io.quorate.api.statemachine.ApplyContext#cancel}. */
  public boolean cancel(String name) {
    return transaction.cancel(normalize(name));
  }

  /** See {@link io.quorate.api.statemachine.ApplyContext#emit}. */
  public void emit(Origin origin, long timeNanos, Effect effect) {
    Effect own =
        new Effect(normalize(effect.type()), normalize(effect.key()), effect.payload().clone());
    transaction.emit(WaitingEffect.of(origin, timeNanos, own));
  }

  /** Replaces unpaired surrogates, so that the text is the same after a snapshot is restored. */
  private static String normalize(String text) {
    return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
  }

  /** Keeps the changes of the command that has just run. */
  public void commit() {
    effectChanges += transaction.commit();
  }

  /** Discards the changes of the command that has just run, except perhaps its new timers. */
  public void rollBack(boolean keepScheduled) {
    transaction.rollBack(keepScheduled);
  }

  /**
   * Fires a timer.
   *
   * @param timeNanos the consensus time of the record
   * @return the encoded number of remaining nanoseconds if the timer is not yet due, or an empty
   *     array if it fired or no longer exists
   */
  public byte[] fire(Firing firing, long timeNanos, Commands commands) {
    Timer timer = timers.find(firing);
    if (timer == null) {
      return EMPTY;
    }
    if (timer.dueNanos() > timeNanos) {
      byte[] early = new byte[Long.BYTES];
      Bytes.putLong(early, 0, timer.dueNanos() - timeNanos);
      return early;
    }
    timers.remove(timer.name());
    commands.execute(timer.command().clone(), "timer \"" + timer.name() + "\"");
    return EMPTY;
  }

  /**
   * Applies the outcome of a side effect, or an operator's action on it.
   *
   * @param index the index of the record
   * @param timeNanos the consensus time of the record
   * @param tracksOrder false for a record of an earlier release. Its snapshots do not show whether
   *     a dead letter was overtaken, so a replay of its log must not know it either
   */
  public Settlement.Result settle(
      Settlement settlement, long index, long timeNanos, boolean tracksOrder, Commands commands) {
    WaitingEffect effect = effects.get(settlement.origin());
    WaitingEffect next = effect == null ? null : next(effect, settlement, timeNanos);
    if (effect == null || effect.equals(next)) {
      return Settlement.Result.UNCHANGED;
    }
    if (settlement instanceof Settlement.Again again && !again.forced() && effect.isOvertaken()) {
      return Settlement.Result.OVERTAKEN;
    }
    effectChanges++;
    effects.remove(effect);
    if (settlement instanceof Settlement.Done done && done.answer() != null) {
      String trigger = "effect " + effect.origin() + " of type " + effect.effect().type();
      if (!commands.execute(done.answer(), trigger)) {
        // The exception's message is left out, because it can differ between replicas.
        next = effect.asDeadLetter(RESULT_FAILED + index + ". See the replicas' logs");
      }
    }
    if (next != null && next.dead() && tracksOrder) {
      effects.addDeadLetter(next);
    } else if (next != null) {
      effects.add(next);
    }
    return Settlement.Result.CHANGED;
  }

  /**
   * Returns the state of a side effect after the given outcome or operator action, or null if the
   * effect is completed or dropped.
   */
  private static @Nullable WaitingEffect next(
      WaitingEffect effect, Settlement settlement, long timeNanos) {
    return switch (settlement) {
      // A duplicate must not apply a failed result again.
      case Settlement.Done done ->
          effect.dead() && effect.trouble().startsWith(RESULT_FAILED) ? effect : null;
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
