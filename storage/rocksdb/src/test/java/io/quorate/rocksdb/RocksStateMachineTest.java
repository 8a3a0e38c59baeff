// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.rocksdb;

import static io.quorate.rocksdb.RocksStateTest.toBytes;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.Codec;
import io.quorate.api.statemachine.TypedStateMachine;
import io.quorate.sim.machine.TestContext;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the disk-backed accounts example from {@code docs/using/state-machine.md}. */
final class RocksStateMachineTest {
  record Pay(String from, String to, long cents) {}

  record Balance(long cents) {}

  static final class Accounts
      implements TypedStateMachine<Pay, Balance, String>, RocksStateMachine {
    private static final Codec<Balance> BALANCE = Codec.of(Balance.class);
    private final RocksState state;

    Accounts(Path directory) {
      state = RocksState.open(directory);
    }

    @Override
    public RocksState state() {
      return state;
    }

    @Override
    public Balance applyTyped(Pay pay, ApplyContext context) {
      add(pay.to(), pay.cents());
      return add(pay.from(), -pay.cents());
    }

    @Override
    public Balance queryTyped(String account) {
      byte[] balance = state.get(account.getBytes(UTF_8));
      return balance == null ? new Balance(0) : BALANCE.decode(balance);
    }

    private Balance add(String account, long cents) {
      Balance balance = new Balance(queryTyped(account).cents() + cents);
      state.put(account.getBytes(UTF_8), BALANCE.encode(balance));
      return balance;
    }
  }

  @TempDir Path directory;

  @Test
  void typedStateMachineStoresStateOnDisk() throws IOException {
    Accounts accounts = new Accounts(directory.resolve("n1"));
    Accounts copy = new Accounts(directory.resolve("n2"));
    try (RocksState one = accounts.state();
        RocksState two = copy.state()) {
      byte[] response =
          new TestContext().apply(accounts, accounts.commands().encode(new Pay("ann", "ben", 200)));
      assertThat(accounts.results().decode(response)).isEqualTo(new Balance(-200));

      copy.restore(new ByteArrayInputStream(toBytes(accounts.capture())), accounts.version());
      assertThat(copy.queryTyped("ben")).isEqualTo(new Balance(200));
      assertThat(copy.digest()).isEqualTo(accounts.digest()).isEqualTo(one.digest());
      assertThat(two.get("ann".getBytes(UTF_8))).isNotNull();
    }
  }
}
