// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.Codec;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.TypedStateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.TreeMap;

/**
 * The successor of {@link AccountsV1}, with a new command, a fee and a new snapshot format. {@code
 * docs/using/changing-your-state-machine.md} quotes this class.
 */
public final class AccountsV2
    implements TypedStateMachine<AccountsV2.Command, AccountsV2.Balance, String> {
  /** The commands of version 2. */
  public sealed interface Command {}

  /** Moves money between two accounts. */
  public record Pay(String from, String to, long cents) implements Command {}

  /** Removes an account, and returns its last balance. */
  public record Close(String account) implements Command {}

  /** The state of an account. */
  public record Balance(long cents, long feesPaid) {}

  record Format1(Map<String, Long> balances) {}

  record Format2(Map<String, Long> balances, Map<String, Long> fees) {}

  private Map<String, Long> balances = new TreeMap<>();
  private Map<String, Long> fees = new TreeMap<>();

  @Override
  public String name() {
    return "accounts";
  }

  @Override
  public int version() {
    return 2;
  }

  @Override
  public int requiredVersionTyped(Command command) {
    return command instanceof Close ? 2 : 1;
  }

  @Override
  public Balance applyTyped(Command command, ApplyContext context) {
    return switch (command) {
      case Pay pay -> pay(pay, context);
      case Close close -> close(close.account());
    };
  }

  private Balance pay(Pay pay, ApplyContext context) {
    balances.merge(pay.from(), -pay.cents(), Long::sum);
    balances.merge(pay.to(), pay.cents(), Long::sum);
    if (context.version() >= 2) { // since version 2, a payment costs one cent
      balances.merge(pay.from(), -1L, Long::sum);
      fees.merge(pay.from(), 1L, Long::sum);
    }
    return queryTyped(pay.from());
  }

  private Balance close(String account) {
    Balance last = queryTyped(account);
    balances.remove(account);
    fees.remove(account);
    return last;
  }

  @Override
  public Balance queryTyped(String account) {
    return new Balance(balances.getOrDefault(account, 0L), fees.getOrDefault(account, 0L));
  }

  private int format = 1;

  @Override
  public void upgrade(int fromVersion, ApplyContext context) {
    format = context.version();
  }

  @Override
  public int snapshotVersion() {
    return format;
  }

  @Override
  public SnapshotSource capture() {
    Format2 state = new Format2(new TreeMap<>(balances), new TreeMap<>(fees));
    return format == 1
        ? out -> Codec.of(Format1.class).encodeTo(new Format1(state.balances()), out)
        : out -> Codec.of(Format2.class).encodeTo(state, out);
  }

  @Override
  public void restore(InputStream in, int version) throws IOException {
    Format2 state =
        version == 1
            ? new Format2(Codec.of(Format1.class).decodeFrom(in).balances(), Map.of())
            : Codec.of(Format2.class).decodeFrom(in);
    balances = new TreeMap<>(state.balances());
    fees = new TreeMap<>(state.fees());
    format = version;
  }
}
