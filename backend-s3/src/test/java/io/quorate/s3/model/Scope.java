// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.model;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;

/**
 * The bounds of a model-checking run.
 *
 * @param replicas the number of replicas
 * @param window the maximum number of in-flight slots per leader
 * @param epochs the highest epoch
 * @param slots the highest slot
 * @param leaseTicks the lease duration, or 0 to disable leases
 * @param lastTick the maximum clock value, which matters only for leases
 * @param pushes whether leaders also push entries to followers
 * @param budgets the maximum count of each action; unlisted actions never occur
 * @param leftOut the disabled rules
 */
record Scope(
    int replicas,
    int window,
    int epochs,
    int slots,
    int leaseTicks,
    int lastTick,
    boolean pushes,
    Map<Budget, Integer> budgets,
    Set<Rule> leftOut) {

  /** Returns a scope with two replicas, a window of two, and only commands and takeovers. */
  static Scope of(int commands, int epochs) {
    Map<Budget, Integer> budgets = new EnumMap<>(Budget.class);
    budgets.put(Budget.COMMANDS, commands);
    Set<Rule> none = EnumSet.noneOf(Rule.class);
    return new Scope(2, 2, epochs, commands + 2, 0, 0, false, budgets, none);
  }

  Scope with(Budget budget, int times) {
    Map<Budget, Integer> more = new EnumMap<>(budgets);
    more.put(budget, times);
    return new Scope(replicas, window, epochs, slots, leaseTicks, lastTick, pushes, more, leftOut);
  }

  Scope without(Rule rule) {
    Set<Rule> fewer = EnumSet.copyOf(leftOut);
    fewer.add(rule);
    return new Scope(replicas, window, epochs, slots, leaseTicks, lastTick, pushes, budgets, fewer);
  }

  Scope leases(int ticks, int until) {
    return new Scope(replicas, window, epochs, slots, ticks, until, pushes, budgets, leftOut);
  }

  Scope pushing() {
    return new Scope(replicas, window, epochs, slots, leaseTicks, lastTick, true, budgets, leftOut);
  }

  Scope sized(int otherReplicas, int otherWindow, int otherSlots) {
    return new Scope(
        otherReplicas,
        otherWindow,
        epochs,
        otherSlots,
        leaseTicks,
        lastTick,
        pushes,
        budgets,
        leftOut);
  }

  boolean keeps(Rule rule) {
    return !leftOut.contains(rule);
  }

  int budget(Budget budget) {
    return budgets.getOrDefault(budget, 0);
  }

  boolean hasLeases() {
    return leaseTicks > 0;
  }
}
