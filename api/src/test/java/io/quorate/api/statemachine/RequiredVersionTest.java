// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.statemachine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.InputStream;
import org.junit.jupiter.api.Test;

final class RequiredVersionTest {
  private static final byte[] GARBAGE = {-1, -1, -1};

  record Pay(int amount) {}

  private static class Bank implements TypedStateMachine<Pay, Integer, String> {
    @Override
    public Integer applyTyped(Pay command, ApplyContext context) {
      return command.amount();
    }

    @Override
    public SnapshotSource capture() {
      return out -> {};
    }

    @Override
    public void restore(InputStream in, int version) {}
  }

  private static class RawCommandBank extends Bank {
    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      return command;
    }
  }

  private static final class BankWithRefunds extends RawCommandBank {
    @Override
    public int requiredVersionTyped(Pay command) {
      return command.amount() < 0 ? 2 : 1;
    }
  }

  @Test
  void isOneForEveryCommandThatCanBeDecoded() {
    Bank bank = new Bank();

    assertThat(bank.requiredVersion(bank.commands().encode(new Pay(-5)))).isEqualTo(1);
    assertThatIllegalArgumentException().isThrownBy(() -> bank.requiredVersion(GARBAGE));
  }

  @Test
  void overridingApplyDisablesValidation() {
    assertThat(new RawCommandBank().requiredVersion(GARBAGE)).isEqualTo(1);
  }

  @Test
  void usesOverriddenRequiredVersionTyped() {
    Bank bank = new BankWithRefunds();

    assertThat(bank.requiredVersion(bank.commands().encode(new Pay(5)))).isEqualTo(1);
    assertThat(bank.requiredVersion(bank.commands().encode(new Pay(-5)))).isEqualTo(2);
    assertThatIllegalArgumentException().isThrownBy(() -> bank.requiredVersion(GARBAGE));
  }
}
