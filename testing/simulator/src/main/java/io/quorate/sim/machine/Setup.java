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
 * What is tried, and how.
 *
 * @param kind makes an empty state machine
 * @param clients number of clients; 0: as the seed draws it
 * @param commands what they submit
 * @param queries what they ask; null: nothing
 * @param encode turns a command into bytes
 * @param encodeQuery turns a query into bytes
 * @param words for reports
 * @param invariants what must hold after every command on every replica, by name
 * @param receivers who does what effects ask for, by their type; the answer may be null
 * @param audit whether to examine every run, and not only those that failed
 * @param upgrade the new code to deploy during each run; null for none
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

  /** A state machine of which nothing is known but how to make it. */
  public Setup(
      Supplier<? extends M> kind,
      Function<C, byte[]> encode,
      Function<Q, byte[]> encodeQuery,
      Words words) {
    this(kind, 0, null, null, encode, encodeQuery, words, Map.of(), new TreeMap<>(), false, null);
  }

  /** The same with other clients. */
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

  /** The same with other invariants. */
  public Setup<M, C, Q> withInvariants(Map<String, Predicate<? super M>> other) {
    return with(words, other, receivers, audit);
  }

  /** The same with others who do what effects ask for. */
  public Setup<M, C, Q> withReceivers(
      SortedMap<String, Function<byte[], byte @Nullable []>> other) {
    return with(words, invariants, other, audit);
  }

  /** The same with other words for commands. */
  public Setup<M, C, Q> withWords(Function<byte[], String> command) {
    return with(new Words(command, words.result(), words.query()), invariants, receivers, audit);
  }

  /** The same, examining every run. */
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
