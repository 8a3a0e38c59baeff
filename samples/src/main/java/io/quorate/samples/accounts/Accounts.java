// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.accounts;

import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.Codec;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.TypedStateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.TreeMap;

/** A state machine for accounts and payments between them. A query is the name of an account. */
public final class Accounts
    implements TypedStateMachine<Accounts.Command, Accounts.Balance, String> {

  /** A command that changes balances. */
  public sealed interface Command {}

  /** Puts money into an account. */
  public record Deposit(String account, long cents) implements Command {}

  /** Transfers money between two accounts. Fails if the payer's balance is too low. */
  public record Pay(String from, String to, long cents) implements Command {}

  /** The balance of an account. */
  public record Balance(String account, long cents) {}

  private record State(Map<String, Long> cents) {}

  private static final Codec<State> STATE = Codec.of(State.class);

  private final Map<String, Long> cents = new TreeMap<>();

  @Override
  public Balance applyTyped(Command command, ApplyContext context) {
    return switch (command) {
      case Deposit deposit -> add(deposit.account, deposit.cents);
      case Pay pay -> {
        if (pay.cents < 0 || queryTyped(pay.from).cents < pay.cents) {
          throw new IllegalStateException(pay.from + " cannot pay " + pay.cents);
        }
        add(pay.to, pay.cents);
        yield add(pay.from, -pay.cents);
      }
    };
  }

  private Balance add(String account, long more) {
    return new Balance(account, cents.merge(account, more, Math::addExact));
  }

  @Override
  public Balance queryTyped(String account) {
    return new Balance(account, cents.getOrDefault(account, 0L));
  }

  @Override
  public SnapshotSource capture() {
    State captured = new State(new TreeMap<>(cents));
    return out -> STATE.encodeTo(captured, out);
  }

  @Override
  public void restore(InputStream in, int version) throws IOException {
    cents.clear();
    cents.putAll(STATE.decodeFrom(in).cents);
  }
}
