// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests that the test kit's contexts and snapshots pass the correct versions to the state machine.
 */
final class VersionContextTest {
  private final List<String> calls = new ArrayList<>();
  private final StateMachine machine =
      new StateMachine() {
        @Override
        public int version() {
          return 3;
        }

        @Override
        public int snapshotVersion() {
          return 2;
        }

        @Override
        public void upgrade(int fromVersion, ApplyContext context) {
          calls.add("upgrade " + fromVersion + " to " + context.version());
        }

        @Override
        public byte[] apply(byte[] command, ApplyContext context) {
          calls.add("apply " + context.version());
          return command;
        }

        @Override
        public SnapshotSource capture() {
          return out -> out.write(7);
        }

        @Override
        public void restore(InputStream in, int version) {
          calls.add("restore " + version);
        }
      };

  @Test
  void contextSetsVersionAndUpgradesOnce() {
    TestContext context = new TestContext();
    context.apply(machine, new byte[0]);
    context.version(2).apply(machine, new byte[0]);
    context.upgrade(machine);
    context.upgrade(machine);
    context.apply(machine, new byte[0]);
    assertThat(calls).containsExactly("apply 1", "apply 2", "upgrade 2 to 3", "apply 3");
  }

  @Test
  void aVersionBelowOneIsRefused() {
    assertThatIllegalArgumentException().isThrownBy(() -> new TestContext().version(0));
  }

  @Test
  void restoreReceivesSnapshotVersion() {
    StateSerializer.restore(machine, StateSerializer.serialize(machine));
    assertThat(calls).containsExactly("restore 2");
  }
}
