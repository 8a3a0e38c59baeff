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
 * @param disabledRules the disabled rules
 */
record ModelBounds(
    int replicas,
    int window,
    int epochs,
    int slots,
    int leaseTicks,
    int lastTick,
    boolean pushes,
    Map<BoundedAction, Integer> budgets,
    Set<SafetyRule> disabledRules) {

  /**
   * Returns bounds with two replicas and two in-flight slots, in which the only actions are
   * commands and takeovers.
   */
  static ModelBounds of(int commands, int epochs) {
    Map<BoundedAction, Integer> budgets = new EnumMap<>(BoundedAction.class);
    budgets.put(BoundedAction.COMMANDS, commands);
    Set<SafetyRule> none = EnumSet.noneOf(SafetyRule.class);
    return new ModelBounds(2, 2, epochs, commands + 2, 0, 0, false, budgets, none);
  }

  ModelBounds with(BoundedAction budget, int times) {
    Map<BoundedAction, Integer> more = new EnumMap<>(budgets);
    more.put(budget, times);
    return new ModelBounds(
        replicas, window, epochs, slots, leaseTicks, lastTick, pushes, more, disabledRules);
  }

  ModelBounds without(SafetyRule rule) {
    Set<SafetyRule> fewer = EnumSet.copyOf(disabledRules);
    fewer.add(rule);
    return new ModelBounds(
        replicas, window, epochs, slots, leaseTicks, lastTick, pushes, budgets, fewer);
  }

  ModelBounds withLeases(int ticks, int until) {
    return new ModelBounds(
        replicas, window, epochs, slots, ticks, until, pushes, budgets, disabledRules);
  }

  ModelBounds withPushes() {
    return new ModelBounds(
        replicas, window, epochs, slots, leaseTicks, lastTick, true, budgets, disabledRules);
  }

  ModelBounds withSize(int otherReplicas, int otherWindow, int otherSlots) {
    return new ModelBounds(
        otherReplicas,
        otherWindow,
        epochs,
        otherSlots,
        leaseTicks,
        lastTick,
        pushes,
        budgets,
        disabledRules);
  }

  boolean enforces(SafetyRule rule) {
    return !disabledRules.contains(rule);
  }

  int budget(BoundedAction budget) {
    return budgets.getOrDefault(budget, 0);
  }

  boolean hasLeases() {
    return leaseTicks > 0;
  }
}
