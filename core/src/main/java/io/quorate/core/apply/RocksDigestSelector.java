// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import io.quorate.api.statemachine.StateMachine;
import org.jspecify.annotations.Nullable;

/**
 * Selects the definition of {@code RocksState.digest()}, so that a command gets the same value on
 * every replica and in every replay. The first rule that applies decides:
 *
 * <ol>
 *   <li>From feature level 1 on, it is {@link RocksDigest#CONTENTS}, because no release with the
 *       other definition can be a member.
 *   <li>The leader has recorded the definition with the command.
 *   <li>An earlier release logged the command, and the setting or the data directory shows which.
 *   <li>Otherwise the replica halts, but only if the command asks for the digest.
 * </ol>
 *
 * <p>Queries use the definition of the last command, so that clients can compare the two values.
 *
 * <p>A {@code RocksState} finds the selector through the thread, because the application creates
 * that state and need not expose it.
 */
public final class RocksDigestSelector {
  private static final ThreadLocal<@Nullable RocksDigestSelector> ACTIVE = new ThreadLocal<>();

  private RocksDigest assumed = RocksDigest.CONTENTS;
  private RocksDigest logged = RocksDigest.AUTO;
  private boolean inQuery;
  private boolean refused;

  RocksDigestSelector() {}

  /** Returns true if the command or query on this thread uses {@link RocksDigest#HISTORY}. */
  public static boolean usesHistory() {
    RocksDigestSelector active = ACTIVE.get();
    if (active == null) {
      return false;
    }
    RocksDigest definition = active.logged.orElse(active.assumed);
    if (definition == RocksDigest.AUTO && !active.inQuery) {
      active.refused = true;
      throw new Error("the definition of RocksState.digest() is unknown");
    }
    return definition == RocksDigest.HISTORY;
  }

  /** Returns the digest that replicas compare, even while a command runs. */
  static byte @Nullable [] comparedDigest(StateMachine machine) {
    RocksDigestSelector active = ACTIVE.get();
    ACTIVE.set(null);
    try {
      return machine.digest();
    } finally {
      ACTIVE.set(active);
    }
  }

  void assume(RocksDigest definition) {
    assumed = definition;
  }

  void select(int featureLevel, RocksDigest recorded) {
    logged = featureLevel > 0 ? RocksDigest.CONTENTS : recorded;
  }

  /** Binds this selector to the thread until {@link #exit}. */
  void enter(boolean query) {
    inQuery = query;
    refused = false;
    ACTIVE.set(this);
  }

  /**
   * Binds the definition for {@code capture} or {@code restore} until {@link #exit}. It ignores the
   * last command, which a restore does not know. It never refuses, because new groups restore too.
   */
  void enterSnapshot(int featureLevel) {
    var selector = new RocksDigestSelector();
    selector.select(featureLevel, assumed);
    ACTIVE.set(selector);
  }

  void exit() {
    ACTIVE.set(null);
  }

  /** Halts if the command was refused a digest, even if the application has caught the error. */
  void throwIfRefused(long index) {
    if (refused) {
      throw new FatalApplyException(
          "command "
              + index
              + " calls RocksState.digest(), whose value depends on the release that applied it,"
              + " and the data does not show which one did. The command was not applied. On all"
              + " replicas, set state-machine.rocks-digest to 'history' if you upgraded from"
              + " d022432b or earlier, or to 'contents' if you upgraded from 93c39806",
          null);
    }
  }
}
