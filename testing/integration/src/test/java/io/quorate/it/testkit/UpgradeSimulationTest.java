// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.QueryContext;
import io.quorate.it.testkit.CashRegisterStateMachines.NewCommand;
import io.quorate.it.testkit.CashRegisterStateMachines.OldCommand;
import io.quorate.it.testkit.CashRegisterStateMachines.RegisterV1;
import io.quorate.it.testkit.CashRegisterStateMachines.RegisterV2;
import io.quorate.it.testkit.CashRegisterStateMachines.Total;
import io.quorate.sim.Backends;
import io.quorate.sim.MachineSimulation;
import io.quorate.sim.Simulation;
import io.quorate.sim.machine.DivergenceCause;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the test kit accepts a correct upgrade and diagnoses faulty ones. */
@Tag("full")
final class UpgradeSimulationTest {
  private static MachineSimulation<RegisterV1, OldCommand, String> upgrade(
      String backend, Supplier<RegisterV1> from, Supplier<RegisterV2> to) {
    return Simulation.of(Backends.simulated(backend))
        .typed(from)
        .clients(2, (random, client) -> new OldCommand.Pay(random.nextInt(20)))
        .queries((random, client) -> "total")
        .invariant("the total is not negative", till -> till.total >= 0)
        .upgradeTo(to, (random, client) -> new NewCommand.Refund(random.nextInt(5)))
        .time(Duration.ofSeconds(3));
  }

  private static String report(Supplier<RegisterV2> to) {
    return String.valueOf(upgrade("raft", RegisterV1::new, to).faults("none").run());
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos", "s3"})
  void aCorrectUpgradePasses(String backend) {
    AtomicInteger refunds = new AtomicInteger();
    class RefundCounter extends RegisterV2 {
      @Override
      public Total applyTyped(NewCommand command, ApplyContext context) {
        refunds.addAndGet(command instanceof NewCommand.Refund ? 1 : 0);
        return super.applyTyped(command, context);
      }
    }
    upgrade(backend, RegisterV1::new, RefundCounter::new)
        .audit()
        .jvms(0)
        .seeds(1, Long.getLong("quorate.kit.seeds", 12))
        .assertPasses();
    assertThat(refunds).hasPositiveValue();
  }

  @Test
  void replicasAreRolledBackBeforeTheyAreUpgraded() {
    List<String> starts = new ArrayList<>();
    Supplier<RegisterV1> from =
        () -> {
          starts.add("1");
          return new RegisterV1();
        };
    Supplier<RegisterV2> to =
        () -> {
          starts.add("2");
          return new RegisterV2();
        };
    Simulation.of(Backends.RAFT)
        .nodes(3)
        .typed(from)
        .clients(1, (random, client) -> new OldCommand.Pay(1))
        .upgradeTo(to)
        .faults("none")
        .time(Duration.ofSeconds(3))
        .assertPasses();
    assertThat(String.join("", starts)).contains("111" + "22" + "11" + "222");
  }

  @Test
  void undeclaredCommandIsReported() {
    class BuggyUpgrade extends RegisterV2 {
      @Override
      public int requiredVersionTyped(NewCommand command) {
        return 1;
      }
    }
    assertThat(report(BuggyUpgrade::new))
        .contains(DivergenceCause.NEW_COMMAND.text(), "Refund[cents=");
  }

  @Test
  void ruleThatIgnoresVersionIsReported() {
    class BuggyUpgrade extends RegisterV2 {
      @Override
      long fee(ApplyContext context) {
        return 1;
      }
    }
    assertThat(report(BuggyUpgrade::new))
        .contains(DivergenceCause.CHANGED_RULE.text(), "the old code produced Total[cents=");
  }

  @Test
  void queryThatIgnoresVersionIsReported() {
    class BuggyUpgrade extends RegisterV2 {
      @Override
      public Total queryTyped(String query, QueryContext context) {
        return new Total(total + 1);
      }
    }
    assertThat(report(BuggyUpgrade::new))
        .contains(DivergenceCause.CHANGED_RULE.text(), "the result of the query total");
  }

  @Test
  void snapshotThatPreventsRollbackIsReported() {
    class BuggyUpgrade extends RegisterV2 {
      @Override
      public int snapshotVersion() {
        return 2;
      }
    }
    assertThat(report(BuggyUpgrade::new))
        .contains(DivergenceCause.NEW_SNAPSHOT.text(), "snapshotVersion() is 2");
  }

  @Test
  void unreadableOldSnapshotIsReported() {
    class BuggyUpgrade extends RegisterV2 {
      @Override
      public void restore(InputStream in, int version) throws IOException {
        super.restore(in, 2);
      }
    }
    assertThat(report(BuggyUpgrade::new))
        .contains(DivergenceCause.OLD_SNAPSHOT.text(), "EOFException");
  }

  @Test
  void failingMigrationIsReported() {
    class BuggyUpgrade extends RegisterV2 {
      @Override
      public void upgrade(int fromVersion, ApplyContext context) {
        throw new IllegalStateException("broken");
      }
    }
    assertThat(report(BuggyUpgrade::new))
        .contains("upgrade() threw", "the upgrade from version 1 to 2");
  }

  @Test
  void unchangedVersionIsReported() {
    class BuggyUpgrade extends RegisterV2 {
      @Override
      public int version() {
        return 1;
      }
    }
    assertThat(report(BuggyUpgrade::new))
        .contains("version() was not raised", "return 2 from version()");
  }

  @Test
  void changedNameIsReported() {
    class BuggyUpgrade extends RegisterV2 {
      @Override
      public String name() {
        return "other";
      }
    }
    assertThat(report(BuggyUpgrade::new))
        .contains("override name() in the new code to return \"till\"");
  }
}
