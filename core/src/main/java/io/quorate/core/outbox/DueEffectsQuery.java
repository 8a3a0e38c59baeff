// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.outbox;

import io.quorate.api.statemachine.QueryContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A query for the side effects that are due. The apply loop stores the results in this object's
 * fields. The caller may read them once it has received the response, because delivering the
 * response establishes a happens-before relationship.
 */
final class DueEffectsQuery implements OutboxQuery {
  private static final byte[] EMPTY = {};

  private final Map<String, Integer> limitsByType;

  /** The effects that are due, ordered by due time within each type. */
  final List<WaitingEffect> due = new ArrayList<>();

  /**
   * The time until another effect of the requested types is due, or {@code Long.MAX_VALUE} if there
   * is none.
   */
  long nextDueInNanos = Long.MAX_VALUE;

  /** The value of {@link Outbox#effectChanges} when the query ran. */
  long changes;

  /** The consensus time when the query ran. */
  long timeNanos;

  /**
   * Creates a query. {@code limitsByType} maps each effect type to the maximum number of effects to
   * return.
   */
  DueEffectsQuery(Map<String, Integer> limitsByType) {
    this.limitsByType = limitsByType;
  }

  @Override
  public byte[] answer(Outbox outbox, QueryContext now) {
    timeNanos = now.timeNanos();
    limitsByType.forEach((type, most) -> {
      due.addAll(outbox.effects().due(type, timeNanos, most));
      long nextNanos = outbox.effects().nextNanos(type, timeNanos);
      if (nextNanos != Long.MAX_VALUE) {
        nextDueInNanos = Math.min(nextDueInNanos, nextNanos - timeNanos);
      }
    });
    changes = outbox.effectChanges();
    return EMPTY;
  }
}
