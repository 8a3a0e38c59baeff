// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.machine;

import io.quorate.api.statemachine.StateMachine;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a state machine test.
 *
 * @param factory creates an empty state machine
 * @param clients the number of clients, or 0 for a random number
 * @param commands the command generator
 * @param queries the query generator, or null for no queries
 * @param encode encodes a command
 * @param encodeQuery encodes a query
 * @param formatters the formatters for reports
 * @param invariants the conditions checked after every command on every replica, by name
 * @param receivers the simulated receiver for each effect type, which may return null
 * @param audit whether to examine every run instead of only failed ones
 * @param upgrade the new code to deploy during each run, or null for none
 * @hidden
 */
public record StateMachineTestConfig<M extends StateMachine, C, Q>(
    Supplier<? extends M> factory,
    int clients,
    @Nullable Draw<? extends C> commands,
    @Nullable Draw<? extends Q> queries,
    Function<C, byte[]> encode,
    Function<Q, byte[]> encodeQuery,
    ValueFormatters formatters,
    Map<String, Predicate<? super M>> invariants,
    SortedMap<String, Function<byte[], byte @Nullable []>> receivers,
    boolean audit,
    @Nullable UpgradeSpec upgrade) {

  /** Creates a configuration with no commands, queries, invariants or receivers. */
  public StateMachineTestConfig(
      Supplier<? extends M> factory,
      Function<C, byte[]> encode,
      Function<Q, byte[]> encodeQuery,
      ValueFormatters formatters) {
    this(
        factory,
        0,
        null,
        null,
        encode,
        encodeQuery,
        formatters,
        Map.of(),
        new TreeMap<>(),
        false,
        null);
  }

  /** Returns a copy with the given client count and generators. */
  public StateMachineTestConfig<M, C, Q> with(
      int number, @Nullable Draw<? extends C> newCommands, @Nullable Draw<? extends Q> newQueries) {
    return new StateMachineTestConfig<>(
        factory,
        number,
        newCommands,
        newQueries,
        encode,
        encodeQuery,
        formatters,
        invariants,
        receivers,
        audit,
        upgrade);
  }

  /** Returns a copy with the given invariants. */
  public StateMachineTestConfig<M, C, Q> withInvariants(Map<String, Predicate<? super M>> other) {
    return with(formatters, other, receivers, audit);
  }

  /** Returns a copy with the given effect receivers. */
  public StateMachineTestConfig<M, C, Q> withReceivers(
      SortedMap<String, Function<byte[], byte @Nullable []>> other) {
    return with(formatters, invariants, other, audit);
  }

  /** Returns a copy with the given command formatter. */
  public StateMachineTestConfig<M, C, Q> withCommandFormatter(Function<byte[], String> command) {
    return with(
        new ValueFormatters(command, formatters.result(), formatters.query()),
        invariants,
        receivers,
        audit);
  }

  /** Returns a copy that checks every run for nondeterminism, not only failed runs. */
  public StateMachineTestConfig<M, C, Q> audited() {
    return with(formatters, invariants, receivers, true);
  }

  /** Returns a copy that deploys new code during each run. */
  public StateMachineTestConfig<M, C, Q> withUpgrade(UpgradeSpec next) {
    return new StateMachineTestConfig<>(
        factory,
        clients,
        commands,
        queries,
        encode,
        encodeQuery,
        next.extend(formatters),
        invariants,
        receivers,
        audit,
        next);
  }

  /**
   * Returns the factory for the newest version of the state machine, which can apply the whole log.
   */
  Supplier<? extends StateMachine> latest() {
    return upgrade == null ? factory : upgrade.newCode();
  }

  private StateMachineTestConfig<M, C, Q> with(
      ValueFormatters newFormatters,
      Map<String, Predicate<? super M>> newInvariants,
      SortedMap<String, Function<byte[], byte @Nullable []>> newReceivers,
      boolean newAudit) {
    return new StateMachineTestConfig<>(
        factory,
        clients,
        commands,
        queries,
        encode,
        encodeQuery,
        newFormatters,
        newInvariants,
        newReceivers,
        newAudit,
        upgrade);
  }
}
