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
 * @param kind creates an empty state machine
 * @param clients the number of clients, or 0 for a random number
 * @param commands the command generator
 * @param queries the query generator, or null for no queries
 * @param encode encodes a command
 * @param encodeQuery encodes a query
 * @param words the formatters for reports
 * @param invariants the conditions checked after every command on every replica, by name
 * @param receivers the simulated receiver for each effect type, which may return null
 * @param audit whether to examine every run instead of only failed ones
 * @param upgrade the new code to deploy during each run, or null for none
 * @hidden
 */
public record Setup<M extends StateMachine, C, Q>(
    Supplier<? extends M> kind,
    int clients,
    @Nullable Draw<? extends C> commands,
    @Nullable Draw<? extends Q> queries,
    Function<C, byte[]> encode,
    Function<Q, byte[]> encodeQuery,
    Words words,
    Map<String, Predicate<? super M>> invariants,
    SortedMap<String, Function<byte[], byte @Nullable []>> receivers,
    boolean audit,
    @Nullable Upgrade upgrade) {

  /** Creates a setup with no commands, queries, invariants or receivers. */
  public Setup(
      Supplier<? extends M> kind,
      Function<C, byte[]> encode,
      Function<Q, byte[]> encodeQuery,
      Words words) {
    this(kind, 0, null, null, encode, encodeQuery, words, Map.of(), new TreeMap<>(), false, null);
  }

  /** Returns a copy with the given client count and generators. */
  public Setup<M, C, Q> with(
      int number, @Nullable Draw<? extends C> submitted, @Nullable Draw<? extends Q> asked) {
    return new Setup<>(
        kind,
        number,
        submitted,
        asked,
        encode,
        encodeQuery,
        words,
        invariants,
        receivers,
        audit,
        upgrade);
  }

  /** Returns a copy with the given invariants. */
  public Setup<M, C, Q> withInvariants(Map<String, Predicate<? super M>> other) {
    return with(words, other, receivers, audit);
  }

  /** Returns a copy with the given effect receivers. */
  public Setup<M, C, Q> withReceivers(
      SortedMap<String, Function<byte[], byte @Nullable []>> other) {
    return with(words, invariants, other, audit);
  }

  /** Returns a copy with the given command formatter. */
  public Setup<M, C, Q> withWords(Function<byte[], String> command) {
    return with(new Words(command, words.result(), words.query()), invariants, receivers, audit);
  }

  /** Returns a copy that examines every run. */
  public Setup<M, C, Q> audited() {
    return with(words, invariants, receivers, true);
  }

  /** Returns a copy that deploys new code during each run. */
  public Setup<M, C, Q> withUpgrade(Upgrade next) {
    return new Setup<>(
        kind,
        clients,
        commands,
        queries,
        encode,
        encodeQuery,
        next.extend(words),
        invariants,
        receivers,
        audit,
        next);
  }

  /** Returns the factory of the newest code, which can apply the whole log. */
  Supplier<? extends StateMachine> latest() {
    return upgrade == null ? kind : upgrade.newCode();
  }

  private Setup<M, C, Q> with(
      Words said,
      Map<String, Predicate<? super M>> rules,
      SortedMap<String, Function<byte[], byte @Nullable []>> outside,
      boolean always) {
    return new Setup<>(
        kind,
        clients,
        commands,
        queries,
        encode,
        encodeQuery,
        said,
        rules,
        outside,
        always,
        upgrade);
  }
}
