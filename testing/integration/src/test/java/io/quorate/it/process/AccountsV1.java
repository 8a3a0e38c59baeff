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
 * The state machine that {@code docs/using/changing-your-state-machine.md} upgrades to {@link
 * AccountsV2}.
 */
public final class AccountsV1
    implements TypedStateMachine<AccountsV1.Command, AccountsV1.Balance, String> {
  /** The commands of version 1. */
  public sealed interface Command {}

  /** Moves money between two accounts. */
  public record Pay(String from, String to, long cents) implements Command {}

  /** The state of an account. */
  public record Balance(long cents) {}

  record Format1(Map<String, Long> balances) {}

  private Map<String, Long> balances = new TreeMap<>();

  @Override
  public String name() {
    return "accounts";
  }

  @Override
  public Balance applyTyped(Command command, ApplyContext context) {
    Pay pay = (Pay) command;
    balances.merge(pay.from(), -pay.cents(), Long::sum);
    balances.merge(pay.to(), pay.cents(), Long::sum);
    return queryTyped(pay.from());
  }

  @Override
  public Balance queryTyped(String account) {
    return new Balance(balances.getOrDefault(account, 0L));
  }

  @Override
  public SnapshotSource capture() {
    byte[] bytes = Codec.of(Format1.class).encode(new Format1(balances));
    return out -> out.write(bytes);
  }

  @Override
  public void restore(InputStream in, int version) throws IOException {
    balances = new TreeMap<>(Codec.of(Format1.class).decode(in.readAllBytes()).balances());
  }
}
