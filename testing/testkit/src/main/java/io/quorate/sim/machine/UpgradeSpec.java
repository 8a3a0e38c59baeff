// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.machine;

import io.quorate.api.statemachine.StateMachine;
import io.quorate.api.statemachine.TypedStateMachine;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The two versions of a state machine in a simulated deployment.
 *
 * @hidden
 */
public final class UpgradeSpec {
  private final Supplier<? extends StateMachine> oldCode;
  private final Supplier<? extends StateMachine> newCode;
  private final @Nullable Draw<?> newCommands;
  private final StateMachine oldSample;
  private final StateMachine newSample;

  /**
   * Creates the specification of an upgrade.
   *
   * @param newCommands generates bytes or typed commands of the new code; null if there are none
   */
  UpgradeSpec(
      Supplier<? extends StateMachine> oldCode,
      Supplier<? extends StateMachine> newCode,
      @Nullable Draw<?> newCommands) {
    this.oldCode = oldCode;
    this.newCode = newCode;
    this.newCommands = newCommands;
    this.oldSample = oldCode.get();
    this.newSample = newCode.get();
  }

  /**
   * Returns a problem that prevents the upgrade regardless of the commands, or null if there is
   * none.
   */
  public @Nullable String problem() {
    if (!oldSample.name().equals(newSample.name())) {
      return "name() is \""
          + oldSample.name()
          + "\" in the old code and \""
          + newSample.name()
          + "\" in the new code, so the two versions reject each other's snapshots; override name()"
          + " in the new code to return \""
          + oldSample.name()
          + "\"";
    }
    if (newVersion() <= oldVersion()) {
      return "version() was not raised: it is "
          + oldVersion()
          + " in the old code and "
          + newVersion()
          + " in the new code; return "
          + (oldVersion() + 1)
          + " from version() in the new code";
    }
    return null;
  }

  Supplier<? extends StateMachine> oldCode() {
    return oldCode;
  }

  Supplier<? extends StateMachine> newCode() {
    return newCode;
  }

  int oldVersion() {
    return Math.max(1, oldSample.version());
  }

  int newVersion() {
    return newSample.version();
  }

  /**
   * Generates an encoded command for the new version, or returns null if no generator was
   * configured.
   */
  byte @Nullable [] generateCommand(RandomGenerator random, int client) {
    if (newCommands == null) {
      return null;
    }
    Object command = newCommands.draw(random, client);
    if (command instanceof byte[] bytes) {
      return bytes;
    }
    if (newSample instanceof TypedStateMachine<?, ?, ?> typed) {
      return encode(typed, command);
    }
    throw new IllegalArgumentException(
        "the new code is not a TypedStateMachine, so upgradeTo() needs commands of type byte[], not"
            + " "
            + command.getClass().getName());
  }

  // The cast is safe because the codec rejects values of any other type.
  @SuppressWarnings("unchecked")
  private static <C> byte[] encode(TypedStateMachine<C, ?, ?> machine, Object command) {
    try {
      return machine.commands().encode((C) command);
    } catch (RuntimeException e) {
      throw new IllegalArgumentException(
          "upgradeTo() was given " + command + ", which is not a command of the new code: " + e, e);
    }
  }

  /** Returns formatters that also handle commands that only the new code can decode. */
  ValueFormatters extend(ValueFormatters old) {
    if (!(newSample instanceof TypedStateMachine<?, ?, ?> typed)) {
      return old;
    }
    ValueFormatters next =
        ValueFormatters.typed(typed.commands(), typed.results(), typed.queries());
    return old.withCommand(
        bytes -> (decodeFailure(oldSample, bytes) == null ? old : next).command().apply(bytes));
  }

  /** Returns why a state machine cannot decode a command, or null if it can. */
  static @Nullable String decodeFailure(StateMachine machine, byte[] command) {
    try {
      var _ = machine.requiredVersion(command.clone());
      return null;
    } catch (RuntimeException e) {
      return e.toString();
    }
  }
}
