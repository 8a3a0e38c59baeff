// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.Session;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.it.testkit.CashRegisterStateMachines.OldCommand;
import io.quorate.it.testkit.CashRegisterStateMachines.RegisterV1;
import io.quorate.it.testkit.CashRegisterStateMachines.RegisterV2;
import io.quorate.it.testkit.CashRegisterStateMachines.Total;
import io.quorate.node.Replay;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs changed code on the data of a real replica. */
@Tag("full")
final class ReplayTest {
  @TempDir private Path tempDir;
  @AutoClose private LocalCluster group;

  private static class WrongResult extends RegisterV1 {
    @Override
    public Total applyTyped(OldCommand command, ApplyContext context) {
      Total result = super.applyTyped(command, context);
      return result.cents() == 6 ? new Total(-6) : result;
    }
  }

  private static final class ExtraTimer extends RegisterV1 {
    @Override
    public Total applyTyped(OldCommand command, ApplyContext context) {
      context.schedule("reminder", context.time().plusSeconds(60), new byte[1]);
      return super.applyTyped(command, context);
    }
  }

  private static final class Renamed extends RegisterV1 {
    @Override
    public String name() {
      return "desk";
    }
  }

  private Replay start(String backend) {
    group = new LocalCluster(tempDir, backend, 1, RegisterV1::new).startAll();
    return Replay.of(group.data("n1").toString()).config(group.configFile());
  }

  private void pay(long... amounts) {
    try (Session session = Await.value(group.node("n1").log().openSession())) {
      for (long cents : amounts) {
        Await.value(session.submit(new RegisterV1().commands().encode(new OldCommand.Pay(cents))));
      }
    }
  }

  private static String difference(Replay replay, StateMachine code) throws IOException {
    return replay.run(code).difference().orElse("");
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos", "s3"})
  void reportsTheFirstChangedResult(String backend) throws IOException {
    Replay replay = start(backend);
    pay(1, 2);
    Await.value(group.node("n1").takeSnapshot());
    pay(3, 4);
    assertThatThrownBy(() -> replay.run(new RegisterV1())).hasMessageContaining("in use");
    group.stop("n1");

    List<String> skipped = replay.run(new RegisterV1()).skipped();
    assertThat(skipped).singleElement().asString().startsWith("the final state");
    assertThat(replay.ignoringResults().run(new RegisterV1()).skipped()).containsAll(skipped);
    assertThat(replay.fromLatestSnapshot().run(new RegisterV1()))
        .isEqualTo(new Replay.Report(Optional.empty(), 2, skipped));
    assertThat(difference(replay, new WrongResult()))
        .contains("stored hash", "Pay[cents=3]", "new code: Total[cents=-6]");
    Replay both = replay.comparedWith(RegisterV1::new);
    both.assertMatches(new RegisterV2());
    assertThatThrownBy(() -> both.assertMatches(new WrongResult()))
        .isInstanceOf(AssertionError.class)
        .hasMessageContainingAll(
            "old code: Total[cents=6]", "new code: Total[cents=-6]", "ignoringResults()");
    assertThat(difference(both.ignoringResults(), new WrongResult())).isEmpty();
    assertThat(difference(both, new ExtraTimer())).contains("a pending timer");

    Files.delete(group.data("n1").resolve("results"));
    assertThat(replay.run(new RegisterV1()).skipped())
        .first()
        .asString()
        .contains("hashes are not stored");
  }

  @Test
  void changedResultsNeedEqualStateBytes() throws IOException {
    class OtherBytes extends WrongResult {
      @Override
      public SnapshotSource capture() {
        SnapshotSource source = super.capture();
        return new SnapshotSource() {
          @Override
          public void writeTo(OutputStream out) throws IOException {
            source.writeTo(out);
          }

          @Override
          public void writeForComparison(OutputStream out) throws IOException {
            source.writeTo(out);
            out.write(0);
          }
        };
      }
    }
    Replay replay = start("raft").ignoringResults();
    pay(6);
    group.stop("n1");

    assertThat(difference(replay.comparedWith(WrongResult::new), new OtherBytes())).isEmpty();
    assertThat(difference(replay.comparedWith(RegisterV1::new), new OtherBytes()))
        .contains("changes both results");
  }

  @Test
  void comparesTheStateWithALaterSnapshot() throws IOException {
    class WrongState extends RegisterV1 {
      @Override
      public Total applyTyped(OldCommand command, ApplyContext context) {
        Total result = super.applyTyped(command, context);
        total += total == 3 ? 1 : 0;
        return result;
      }
    }
    Replay replay = start("raft");
    for (int cents = 1; cents <= 2; cents++) {
      pay(cents);
      Await.value(group.node("n1").takeSnapshot());
    }
    group.stop("n1");

    assertThat(replay.run(new RegisterV1()).skipped()).isEmpty();
    assertThat(difference(replay, new WrongState())).contains("the state after", "stored snapshot");
    replay.fromLatestSnapshot().assertMatches(new WrongState());
  }

  @Test
  void restoresAndUpgradesABackup() throws IOException {
    class LossyRestore extends RegisterV1 {
      @Override
      public void restore(InputStream in, int version) throws IOException {
        in.skipNBytes(Long.BYTES);
      }
    }
    class FailingUpgrade extends RegisterV2 {
      @Override
      public void upgrade(int fromVersion, ApplyContext context) {
        throw new IllegalStateException("total is " + total);
      }
    }
    start("raft");
    pay(5);
    String backup = tempDir.resolve("backup").toString();
    group.backUp(backup);
    Replay replay = Replay.of(backup);

    assertThat(replay.run(new RegisterV2()).skipped())
        .singleElement()
        .asString()
        .contains("no commands");
    assertThat(difference(replay, new LossyRestore())).contains("reads every field");
    assertThat(difference(replay, new FailingUpgrade())).contains("total is 5");
    assertThat(difference(replay, new Renamed())).contains("name()");
  }

  @Test
  void renamedClassIsRefusedWithAndWithoutASnapshot() throws IOException {
    String advice = "public String name() { return \"till\"; }";
    Replay replay = start("raft");
    Path file = group.data("n1").resolve("state-machine");
    group.stop("n1");
    assertThatThrownBy(() -> group.start("n1", new Renamed())).hasMessageContaining(advice);
    assertThat(difference(replay, new Renamed())).contains(advice);

    // Earlier releases wrote no file, or could leave it empty or with a generated name.
    Files.delete(file);
    for (String content : List.of("", "till$$EnhancerByGuice$$1a2b\r\n")) {
      group.start("n1");
      group.stop("n1");
      assertThat(file).hasContent("till");
      Files.writeString(file, content);
    }
    group.start("n1");
    pay(1);
    Await.value(group.node("n1").takeSnapshot());
    group.stop("n1");
    assertThatThrownBy(() -> group.start("n1", new Renamed())).hasMessageContaining(advice);
  }
}
