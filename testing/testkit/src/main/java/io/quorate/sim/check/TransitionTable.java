// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.check;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A memoized transition table for a model. Each distinct state and each distinct (call, answer)
 * pair is assigned a small integer.
 */
final class TransitionTable<S> {
  /** Marks a transition that the model does not allow. */
  static final int IMPOSSIBLE = -1;

  private static final long EMPTY = -1;

  private record TransitionLabel(Call call, @Nullable Answer answer) {}

  private final Model<S> model;
  private final List<S> states = new ArrayList<>();
  private final Map<S, Integer> stateNumbers = new HashMap<>();
  private final List<TransitionLabel> symbols = new ArrayList<>();
  private final Map<TransitionLabel, Integer> symbolNumbers = new HashMap<>();
  private final BitSet reads = new BitSet();
  private long[] keys = new long[128];
  private int[] targets = new int[128];
  private int size;

  TransitionTable(Model<S> model) {
    this.model = model;
    Arrays.fill(keys, EMPTY);
    internState(model.initial());
  }

  /**
   * Returns the integer id (symbol) of a call and its response, assigning a new id if necessary.
   * The response is null if it is unknown.
   */
  int internSymbol(Call call, @Nullable Answer answer) {
    TransitionLabel symbol = new TransitionLabel(call, answer);
    Integer known = symbolNumbers.get(symbol);
    if (known != null) {
      return known;
    }
    reads.set(symbols.size(), model.isRead(call, answer));
    symbols.add(symbol);
    symbolNumbers.put(symbol, symbols.size() - 1);
    return symbols.size() - 1;
  }

  /** Returns true if the operation identified by this symbol is read-only. */
  boolean isRead(int symbol) {
    return reads.get(symbol);
  }

  int symbolCount() {
    return symbols.size();
  }

  /** Returns the next state, or {@link #IMPOSSIBLE}. State 0 is the initial state. */
  int next(int state, int symbol) {
    long key = (long) state << 32 | symbol;
    int at = hashSlot(key);
    while (keys[at] != EMPTY) {
      if (keys[at] == key) {
        return targets[at];
      }
      at = at + 1 & keys.length - 1;
    }
    TransitionLabel label = symbols.get(symbol);
    S next = model.step(states.get(state), label.call(), label.answer());
    int target = next == null ? IMPOSSIBLE : internState(next);
    keys[at] = key;
    targets[at] = target;
    size++;
    if (size * 2 > keys.length) {
      grow();
    }
    return target;
  }

  /** Formats a state for reports. */
  String describe(int state) {
    return model.describe(states.get(state));
  }

  private int internState(S state) {
    Integer known = stateNumbers.get(state);
    if (known != null) {
      return known;
    }
    states.add(state);
    stateNumbers.put(state, states.size() - 1);
    return states.size() - 1;
  }

  private int hashSlot(long key) {
    long mixed = key * 0x9E3779B97F4A7C15L;
    return (int) (mixed ^ mixed >>> 32) & keys.length - 1;
  }

  private void grow() {
    long[] oldKeys = keys;
    int[] oldTargets = targets;
    keys = new long[oldKeys.length * 2];
    targets = new int[oldKeys.length * 2];
    Arrays.fill(keys, EMPTY);
    for (int i = 0; i < oldKeys.length; i++) {
      if (oldKeys[i] != EMPTY) {
        int at = hashSlot(oldKeys[i]);
        while (keys[at] != EMPTY) {
          at = at + 1 & keys.length - 1;
        }
        keys[at] = oldKeys[i];
        targets[at] = oldTargets[i];
      }
    }
  }
}
