// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.StateMachine;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Undoes the {@code RocksState} writes of a command that throws. A state finds the transaction
 * through the thread, because the application creates that state and need not expose it.
 *
 * <p>An instance can be reused, and is confined to one thread at a time.
 */
public final class StateTransaction {
  private static final ThreadLocal<@Nullable StateTransaction> CURRENT = new ThreadLocal<>();

  /** A state that the current command has changed. */
  public interface Participant {
    /** Restores the state as it was before the command. */
    void rollBack();

    /** Frees what {@link #rollBack} needs. Called after every command, even if it threw. */
    void release();
  }

  private final List<Participant> participants = new ArrayList<>();

  /** Returns the transaction of this thread's command, or null if changes are never undone. */
  public static @Nullable StateTransaction current() {
    return CURRENT.get();
  }

  /** Adds a participant until the current command ends. */
  public void join(Participant participant) {
    participants.add(participant);
  }

  /** Applies a command, and rolls the participants back if it throws an exception. */
  public byte[] apply(StateMachine machine, byte[] command, ApplyContext context) {
    StateTransaction outer = CURRENT.get();
    CURRENT.set(this);
    try {
      return machine.apply(command, context);
    } catch (Exception e) {
      participants.forEach(Participant::rollBack);
      throw e;
    } finally {
      CURRENT.set(outer);
      participants.forEach(Participant::release);
      participants.clear();
    }
  }
}
