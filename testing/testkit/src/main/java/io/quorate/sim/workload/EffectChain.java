// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.workload;

import io.quorate.api.effect.Effect;
import io.quorate.core.log.Bytes;
import io.quorate.sim.outside.Receiver;
import io.quorate.sim.world.SimRandom;
import java.util.List;

/**
 * A sequence of timer and effect operations attached to a test command. Applying the command
 * performs the first operation. The command submitted by the resulting timer or effect performs the
 * next one, and so on.
 *
 * @param cause the source of the command
 * @param name identifies the timer, or the ordering key of the effect
 * @param steps the {@link Step} ordinals, four bits each, starting at the lowest bits
 * @param millis the timer delay
 */
record EffectChain(CommandSource cause, int name, int steps, int millis) {
  /** The empty chain, used by commands that have no timers or effects. */
  static final EffectChain NONE = new EffectChain(CommandSource.CLIENT, 0, 0, 0);

  private static final int NAMES = 6;
  private static final int STEPS_MAX = 4;
  private static final int STEP_BITS = 4;
  private static final int MILLIS_MAX = 30_000;

  /** The lowest key reserved for effect chains. Clients do not use these keys. */
  private static final int FIRST_KEY = 2_000;

  private static final int DEPTH_SHIFT = 48;
  private static final int ORDINAL_SHIFT = 52;

  /** The source of a command. */
  enum CommandSource {
    CLIENT,
    TIMER,
    ANSWER
  }

  private enum Step {
    END,
    SCHEDULE,
    CANCEL,
    EMIT,
    EMIT_IN_LINE,
    EMIT_TWO
  }

  /** A call to the command's apply context. */
  sealed interface Request {
    /** Schedules a timer. */
    record Schedule(String name, long dueNanos, KvCommand command) implements Request {}

    /** Cancels a timer. */
    record Cancel(String name) implements Request {}

    /**
     * A request to emit an effect. The command identifies the effect, and the receiver returns it
     * if a response is requested.
     */
    record Emit(Effect effect, KvCommand command) implements Request {}
  }

  /** Returns a random effect chain for a client command. */
  static EffectChain random(SimRandom random) {
    int steps = 0;
    for (int i = 1 + random.below(STEPS_MAX); i > 0; i--) {
      steps = steps << STEP_BITS | 1 + random.below(Step.values().length - 1);
    }
    int millis = random.chance(0.1) ? 0 : (int) random.logBetween(1, MILLIS_MAX);
    return new EffectChain(CommandSource.CLIENT, random.below(NAMES), steps, millis);
  }

  /** Returns a chain of one step, which depends on the id of its command. */
  static EffectChain singleStep(long id) {
    int step = 1 + Math.floorMod(id, Step.values().length - 1);
    return new EffectChain(CommandSource.CLIENT, Math.floorMod(id, NAMES), step, 1);
  }

  /** Returns an effect chain that schedules a single timer. */
  static EffectChain timer(int name, int millis) {
    return new EffectChain(CommandSource.CLIENT, name, Step.SCHEDULE.ordinal(), millis);
  }

  /** Returns an effect chain that emits a single effect with the given ordering key. */
  static EffectChain effect(int orderingKey) {
    return new EffectChain(CommandSource.CLIENT, orderingKey, Step.EMIT_IN_LINE.ordinal(), 0);
  }

  /** Returns the timer and effect operations that applying the command performs, in order. */
  static List<Request> requests(KvCommand command, long timeNanos) {
    EffectChain chain = command.chain();
    String name = "e" + chain.name;
    return switch (Step.values()[chain.steps & (1 << STEP_BITS) - 1]) {
      case END -> List.of();
      case SCHEDULE ->
          List.of(
              new Request.Schedule(
                  name,
                  timeNanos + chain.millis * 1_000_000L,
                  next(command, CommandSource.TIMER, 0)));
      case CANCEL -> List.of(new Request.Cancel(name));
      case EMIT -> List.of(emit(Receiver.FREE, "", next(command, CommandSource.ANSWER, 0)));
      case EMIT_IN_LINE ->
          List.of(emit(Receiver.IN_LINE, name, next(command, CommandSource.ANSWER, 0)));
      case EMIT_TWO ->
          List.of(
              emit(Receiver.IN_LINE, name, next(command, CommandSource.ANSWER, 0)),
              emit(Receiver.IN_LINE, name, next(command, CommandSource.ANSWER, 1)));
    };
  }

  private static Request emit(String type, String key, KvCommand answer) {
    boolean answered = answer.chain().steps != 0 || answer.id() % 2 == 0;
    byte[] payload = Receiver.payload(answered, answer.encode());
    return new Request.Emit(new Effect(type, key, payload), answer);
  }

  /**
   * Returns the command that performs the next step of the chain. Its unique id is derived from the
   * id of the given command.
   */
  private static KvCommand next(KvCommand command, CommandSource cause, int ordinal) {
    EffectChain chain = command.chain();
    long depth = command.id() >>> DEPTH_SHIFT & STEPS_MAX - 1;
    long id = command.id() + (1L << DEPTH_SHIFT) + ((long) ordinal << ORDINAL_SHIFT + depth);
    return new KvCommand(
        KvCommand.Op.ADD,
        id,
        true,
        FIRST_KEY + chain.name,
        1,
        0,
        0,
        new EffectChain(cause, chain.name, chain.steps >>> STEP_BITS, chain.millis));
  }

  void encode(byte[] bytes, int at, int more) {
    bytes[at] = (byte) cause.ordinal();
    bytes[at + 1] = (byte) name;
    Bytes.putInt(bytes, more, steps | millis << STEPS_MAX * STEP_BITS);
  }

  static EffectChain decode(byte[] bytes, int at, int more) {
    int both = Bytes.getInt(bytes, more);
    int stepBits = STEPS_MAX * STEP_BITS;
    return new EffectChain(
        CommandSource.values()[bytes[at]],
        bytes[at + 1],
        both & (1 << stepBits) - 1,
        both >>> stepBits);
  }
}
