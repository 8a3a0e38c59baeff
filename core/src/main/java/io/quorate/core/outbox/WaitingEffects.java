// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.outbox;

import io.quorate.core.check.Check;
import io.quorate.core.check.InvariantViolation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The pending side effects of a group, including dead letters.
 *
 * <p>Effects with the same type and key form a queue, and only its head may be attempted. An effect
 * without a key is a queue of its own. Dead letters are in no queue, so they block nothing.
 * Invariant: {@link #ready} holds the head of each queue.
 *
 * <p>Attempts are not logged before they start, so any later effect in the queue of a dead letter
 * may have been executed. It has then {@linkplain WaitingEffect#isOvertaken overtaken} the dead
 * letter, even if it fails or is dropped.
 */
public final class WaitingEffects {
  /** The maximum number of effects, including dead letters. */
  static final int MAX = 1_000_000;

  private record QueueKey(String type, String key) {
    static final Comparator<QueueKey> ORDER =
        Comparator.comparing(QueueKey::type).thenComparing(QueueKey::key);

    static QueueKey of(WaitingEffect waiting) {
      return new QueueKey(waiting.effect().type(), waiting.effect().key());
    }
  }

  private static final Comparator<WaitingEffect> BY_TIME =
      Comparator.comparingLong(WaitingEffect::notBeforeNanos).thenComparing(WaitingEffect::origin);

  private final TreeMap<Origin, WaitingEffect> all = new TreeMap<>();
  private final TreeSet<Origin> alive = new TreeSet<>();
  private final TreeMap<QueueKey, TreeSet<Origin>> queues = new TreeMap<>(QueueKey.ORDER);
  private final TreeMap<String, TreeSet<WaitingEffect>> ready = new TreeMap<>();

  /** The dead letters that are {@linkplain WaitingEffect#lastOfKey last of their key}. */
  private final TreeMap<QueueKey, Origin> lastDead = new TreeMap<>(QueueKey.ORDER);

  /** Throws unless a command may emit this many effects. */
  void checkCanAdd(int count) {
    if (all.size() + count > MAX) {
      // Do not reword this message. A state machine can catch the exception and store its text, so
      // all releases must use the same text.
      throw new IllegalStateException(MAX + " effects wait, the most that may");
    }
  }

  /** Adds an effect, which must not be present. */
  void add(WaitingEffect effect) {
    Check.that(
        all.put(effect.origin(), effect) == null, "an effect with the same id is already pending");
    if (!effect.dead()) {
      alive.add(effect.origin());
      enqueue(effect);
    } else if (effect.lastOfKey()) {
      lastDead.put(QueueKey.of(effect), effect.origin());
    }
  }

  /** Adds a new dead letter, and records whether later effects of its key exist. */
  void addDeadLetter(WaitingEffect dead) {
    QueueKey key = QueueKey.of(dead);
    TreeSet<Origin> waiting = queues.get(key);
    boolean last =
        !key.key.isEmpty()
            && !lastDead.containsKey(key)
            && (waiting == null || waiting.higher(dead.origin()) == null);
    add(dead.withLastOfKey(last));
  }

  /** Returns the effect with the given id, or null if it has completed or is unknown. */
  public @Nullable WaitingEffect get(Origin origin) {
    return all.get(origin);
  }

  /** Removes an effect, which must be present. */
  void remove(WaitingEffect effect) {
    all.remove(effect.origin());
    if (alive.remove(effect.origin())) {
      dequeue(effect);
    } else {
      lastDead.remove(QueueKey.of(effect), effect.origin());
    }
  }

  private void enqueue(WaitingEffect effect) {
    String key = effect.effect().key();
    if (key.isEmpty()) {
      readySetOf(effect).add(effect);
      return;
    }
    QueueKey queueKey = QueueKey.of(effect);
    Origin dead = lastDead.get(queueKey);
    if (dead != null && dead.compareTo(effect.origin()) < 0) {
      lastDead.remove(queueKey);
      all.put(dead, getExisting(dead).withLastOfKey(false));
    }
    TreeSet<Origin> waiting = queues.computeIfAbsent(queueKey, none -> new TreeSet<>());
    Origin first = waiting.isEmpty() ? null : waiting.first();
    waiting.add(effect.origin());
    if (waiting.first().equals(effect.origin())) {
      // This effect is older than the current head of its queue, so it runs first instead. This
      // happens when a dead letter is retried.
      if (first != null) {
        removeFromReady(getExisting(first));
      }
      readySetOf(effect).add(effect);
    }
  }

  private void dequeue(WaitingEffect effect) {
    String key = effect.effect().key();
    if (key.isEmpty()) {
      removeFromReady(effect);
      return;
    }
    QueueKey queueKey = QueueKey.of(effect);
    TreeSet<Origin> waiting = checkPresent(queues.get(queueKey));
    boolean first = waiting.first().equals(effect.origin());
    waiting.remove(effect.origin());
    if (first) {
      removeFromReady(effect);
      if (waiting.isEmpty()) {
        queues.remove(queueKey);
      } else {
        WaitingEffect next = getExisting(waiting.first());
        readySetOf(next).add(next);
      }
    }
  }

  private TreeSet<WaitingEffect> readySetOf(WaitingEffect effect) {
    return ready.computeIfAbsent(effect.effect().type(), none -> new TreeSet<>(BY_TIME));
  }

  private void removeFromReady(WaitingEffect effect) {
    TreeSet<WaitingEffect> ofType = readySetOf(effect);
    Check.that(ofType.remove(effect), "the first effect in a queue was not marked as ready to run");
    if (ofType.isEmpty()) {
      ready.remove(effect.effect().type());
    }
  }

  private WaitingEffect getExisting(Origin origin) {
    return checkPresent(all.get(origin));
  }

  private static <T> T checkPresent(@Nullable T part) {
    if (part == null) {
      throw new InvariantViolation("an effect queue refers to a removed effect");
    }
    return part;
  }

  /**
   * Returns up to {@code limit} effects of a type that may be attempted now, ordered by due time.
   */
  public List<WaitingEffect> due(String type, long timeNanos, int limit) {
    List<WaitingEffect> due = new ArrayList<>();
    TreeSet<WaitingEffect> ofType = ready.get(type);
    if (ofType != null) {
      for (WaitingEffect effect : ofType) {
        if (effect.notBeforeNanos() > timeNanos || due.size() == limit) {
          break;
        }
        due.add(effect);
      }
    }
    return due;
  }

  /**
   * Returns the next consensus time after {@code timeNanos} at which an effect of this type becomes
   * due, or {@code Long.MAX_VALUE} if there is none.
   */
  public long nextNanos(String type, long timeNanos) {
    TreeSet<WaitingEffect> ofType = ready.get(type);
    WaitingEffect next =
        ofType == null ? null : ofType.higher(WaitingEffect.searchKeyAfter(timeNanos));
    return next == null ? Long.MAX_VALUE : next.notBeforeNanos();
  }

  /** Returns the number of effects, including dead letters. */
  int size() {
    return all.size();
  }

  /** Returns the types of the effects that are waiting or in progress. */
  public Iterable<String> types() {
    return ready.keySet();
  }

  /** Returns the number of dead letters. */
  public int dead() {
    return all.size() - alive.size();
  }

  /** Returns the number of effects that are waiting or in progress. */
  public int waiting() {
    return alive.size();
  }

  /**
   * Returns the time at which the oldest effect was emitted, ignoring dead letters, or {@code
   * Long.MAX_VALUE} if there is none.
   */
  public long oldestNanos() {
    return alive.isEmpty() ? Long.MAX_VALUE : getExisting(alive.first()).emittedNanos();
  }

  /**
   * Returns the effects that were emitted after the one with the given id, in order. The result is
   * valid only until the next change.
   */
  Iterable<WaitingEffect> after(Origin origin, boolean deadOnly) {
    Collection<WaitingEffect> later = all.tailMap(origin, false).values();
    return deadOnly ? later.stream().filter(WaitingEffect::dead).toList() : later;
  }

  /** Returns all effects in a new array. */
  WaitingEffect[] toArray() {
    return all.values().toArray(WaitingEffect[]::new);
  }
}
