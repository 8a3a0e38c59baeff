// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.outbox;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The changes of one command to the timers and effects. Timers change at once, because {@code
 * cancel} must see them. Effects wait for the commit.
 */
final class OutboxTransaction {
  private record TimerChange(String name, @Nullable Timer before, @Nullable Timer after) {}

  private final Timers timers;
  private final WaitingEffects effects;
  private final List<TimerChange> timerChanges = new ArrayList<>();
  private final List<WaitingEffect> emitted = new ArrayList<>();

  OutboxTransaction(Timers timers, WaitingEffects effects) {
    this.timers = timers;
    this.effects = effects;
  }

  void schedule(Timer timer) {
    timers.checkCanAdd(timer.name());
    timerChanges.add(new TimerChange(timer.name(), timers.put(timer), timer));
  }

  boolean cancel(String name) {
    Timer cancelled = timers.remove(name);
    if (cancelled != null) {
      timerChanges.add(new TimerChange(name, cancelled, null));
    }
    return cancelled != null;
  }

  void emit(WaitingEffect effect) {
    effects.checkCanAdd(emitted.size() + 1);
    emitted.add(effect);
  }

  /** Keeps all changes, and returns the number of new effects. */
  int commit() {
    int count = emitted.size();
    for (int i = 0; i < count; i++) {
      effects.add(emitted.get(i));
    }
    clear();
    return count;
  }

  void rollBack(boolean keepScheduled) {
    for (TimerChange change : timerChanges.reversed()) {
      if (change.before == null) {
        timers.remove(change.name);
      } else {
        timers.put(change.before);
      }
    }
    for (TimerChange change : timerChanges) {
      if (keepScheduled && change.after != null) {
        timers.put(change.after);
      }
    }
    clear();
  }

  private void clear() {
    timerChanges.clear();
    emitted.clear();
  }
}
