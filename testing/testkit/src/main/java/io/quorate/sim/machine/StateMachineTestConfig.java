// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.machine;

import io.quorate.api.statemachine.StateMachine;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a state machine test. Only a new {@link #copy} is modified.
 *
 * @hidden
 */
public final class StateMachineTestConfig<M extends StateMachine, C, Q> implements Cloneable {
  public final Supplier<? extends M> factory;
  final Function<C, byte[]> encode;
  final Function<Q, byte[]> encodeQuery;
  public ValueFormatters formatters;

  /** The number of clients, or 0 for a random number. */
  public int clients;

  public @Nullable Draw<? extends C> commands;
  public @Nullable Draw<? extends Q> queries;

  /** The conditions that are checked after every command on every replica, by name. */
  public Map<String, Predicate<? super M>> invariants = Map.of();

  /** The simulated receiver of each effect type. */
  public Map<String, Function<byte[], byte @Nullable []>> receivers = Map.of();

  /** Whether to examine every run instead of only the failed ones. */
  public boolean audit;

  public int jvms = 4;

  /** The new code to deploy during each run, or null for none. */
  public @Nullable UpgradeSpec upgrade;

  public long firstSeed;
  public long lastSeed;
  public Consumer<String> onSkipped = check -> System.err.println("quorate: skipped " + check);

  /** Creates settings without commands, queries, invariants or receivers. */
  public StateMachineTestConfig(
      Supplier<? extends M> factory,
      Function<C, byte[]> encode,
      Function<Q, byte[]> encodeQuery,
      ValueFormatters formatters) {
    this.factory = factory;
    this.encode = encode;
    this.encodeQuery = encodeQuery;
    this.formatters = formatters;
  }

  /** Returns a copy whose maps can be modified too. */
  @SuppressWarnings("unchecked") // A clone has the type of its original.
  public StateMachineTestConfig<M, C, Q> copy() {
    try {
      var copy = (StateMachineTestConfig<M, C, Q>) clone();
      copy.invariants = new LinkedHashMap<>(invariants);
      copy.receivers = new TreeMap<>(receivers);
      return copy;
    } catch (CloneNotSupportedException e) {
      throw new AssertionError(e);
    }
  }

  /** Deploys new code during each run. */
  public void upgradeTo(Supplier<? extends StateMachine> newCode, @Nullable Draw<?> newCommands) {
    upgrade = new UpgradeSpec(factory, newCode, newCommands);
    formatters = upgrade.extend(formatters);
  }

  /** Returns the factory of the newest code, which can apply the whole log. */
  Supplier<? extends StateMachine> latest() {
    return upgrade == null ? factory : upgrade.newCode();
  }
}
