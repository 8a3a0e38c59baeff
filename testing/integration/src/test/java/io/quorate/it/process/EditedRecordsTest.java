// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.ReadConsistency;
import io.quorate.api.Receipt;
import io.quorate.api.ReplicatedLog;
import io.quorate.api.error.NotLeader;
import io.quorate.api.error.ReadRefused;
import io.quorate.api.error.ResultDropped;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.Codec;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.api.statemachine.TypedStateMachine;
import io.quorate.api.typed.TypedLog;
import io.quorate.api.typed.TypedReceipt;
import io.quorate.node.QuorateClient;
import io.quorate.node.QuorateNode;
import io.quorate.node.ResultAcceptance;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Deploys replicas and clients whose records or state machine differ from those of the group. */
final class EditedRecordsTest {
  @TempDir private Path tempDir;

  record Pay(String to, long cents) {}

  record Appended(String to, long cents, long fee) {}

  record Inserted(String to, long fee, long cents) {}

  /** Stores the last command, and returns it to queries. */
  private static final class Machine<C> implements TypedStateMachine<C, C, String> {
    private final String name;
    private final Codec<C> codec;
    private C last;

    Machine(String name, Class<C> type) {
      this.name = name;
      this.codec = Codec.of(type);
    }

    @Override
    public String name() {
      return name;
    }

    @Override
    public Codec<C> commands() {
      return codec;
    }

    @Override
    public Codec<C> results() {
      return codec;
    }

    @Override
    public Codec<String> queries() {
      return Codec.of(String.class);
    }

    @Override
    public C applyTyped(C command, ApplyContext context) {
      last = command;
      return command;
    }

    @Override
    public C queryTyped(String query) {
      return last;
    }

    @Override
    public SnapshotSource capture() {
      byte[] bytes = codec.encode(last);
      return out -> out.write(bytes);
    }

    @Override
    public void restore(InputStream in, int version) throws IOException {
      last = codec.decode(in.readAllBytes());
    }
  }

  private LocalCluster bank(String backend) {
    return new LocalCluster(tempDir, backend, 1, () -> new Machine<>("bank", Pay.class)).startAll();
  }

  private static <C> TypedLog<C, C, String> typed(ReplicatedLog log, Class<C> type) {
    return TypedLog.of(log, new Machine<>("bank", type));
  }

  @Test
  void onlyTheIncompatibleClientIsRefused() {
    try (LocalCluster group = bank("raft");
        QuorateClient client = group.connect()) {
      for (ReplicatedLog log : List.of(client.log(), group.node("n1").log())) {
        var wrong = typed(log, Inserted.class);
        var command = new Inserted("ben", 0, 50);
        CompletableFuture<?> first = wrong.submit(command);
        var accepted = typed(log, Appended.class).submit(new Appended("ann", 200, 0));

        for (CompletableFuture<?> call :
            List.of(
                first,
                wrong.submitIdempotent(command),
                wrong.submitAs(1, command),
                wrong.openSession(),
                wrong.read("", ReadConsistency.LINEARIZABLE),
                wrong.read("", ReadConsistency.local(0)))) {
          assertThat(Await.failure(call))
              .isInstanceOf(ReadRefused.class)
              .hasMessageContaining(
                  "Inserted.cents is component 2 in the group, but component 3 in this client");
        }
        Await.value(accepted);
        assertThat(Await.value(typed(log, Pay.class).read("", ReadConsistency.LINEARIZABLE)))
            .isEqualTo(new Pay("ann", 200));
      }
    }
  }

  @Test
  void incompatibleClientDoesNotDecodeTheResultOfATicket() {
    try (LocalCluster group = bank("raft");
        QuorateClient issuer = group.connect();
        QuorateClient client = group.connect()) {
      var ticket = new CompletableFuture<byte[]>();
      var session = Await.value(typed(issuer.log(), Pay.class).openSession());
      var original = Await.value(session.submitRepeatable(new Pay("ann", 200), ticket::complete));

      assertThat(Await.failure(typed(client.log(), Inserted.class).repeat(ticket.join())))
          .isInstanceOf(ResultDropped.class)
          .hasMessageContaining("Inserted.cents is component 2 in the group");
      var repeated = Await.value(typed(client.log(), Pay.class).repeat(ticket.join()));
      assertThat(repeated.index()).isEqualTo(original.index());
      assertThat(repeated.result()).isEqualTo(new Pay("ann", 200));
    }
  }

  @Test
  void commandsKeepTheirOrderWhileTheyWaitForTheCheck() {
    try (LocalCluster group = bank("raft");
        QuorateClient client = group.connect()) {
      List<CompletableFuture<Long>> indexes = new ArrayList<>();
      for (int i = 0; i < 200; i++) {
        var pay = new Pay("ann", i);
        indexes.add(typed(client.log(), Pay.class).submit(pay).thenApply(TypedReceipt::index));
        indexes.add(client.log().submit(Codec.of(Pay.class).encode(pay)).thenApply(Receipt::index));
      }
      assertThat(indexes.stream().map(Await::value).toList()).isSorted();
    }
  }

  @Test
  void commandThatWaitsForTheCheckTimesOutAsNotApplied() {
    try (LocalCluster group = bank("raft");
        QuorateClient client = group.connect()) {
      group.killAll();
      var log = typed(client.log(), Pay.class);
      var patient = log.submit(new Pay("ann", 1), Await.TIMEOUT);

      assertThat(Await.failure(log.submit(new Pay("ann", 2), Duration.ofMillis(100))))
          .isInstanceOf(NotLeader.class);
      group.startAll();
      assertThat(Await.value(patient).result()).isEqualTo(new Pay("ann", 1));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "s3"})
  void editedCodeIsRefusedAndTheOldCodeReturns(String backend) {
    try (LocalCluster group = bank(backend)) {
      Await.value(typed(group.node("n1").log(), Pay.class).submit(new Pay("ann", 200)));
      group.stop("n1");
      assertRefused(
          group, new Machine<>("bank", Inserted.class), "Inserted.cents is component 2 in the log");

      Await.value(
          group
              .start("n1", new Machine<>("bank", Appended.class))
              .log()
              .submit(Codec.of(Pay.class).encode(new Pay("ann", 300))));
      Await.value(group.node("n1").takeSnapshot());
      group.stop("n1");
      assertRefused(group, new Machine<>("bank", Inserted.class), "Inserted.fee is component 3");

      var log = typed(group.start("n1").log(), Pay.class);
      assertThat(Await.value(log.read("", ReadConsistency.LINEARIZABLE)))
          .isEqualTo(new Pay("ann", 300));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "s3"})
  void acceptRefusesANameThatTheLogContradicts(String backend) {
    try (LocalCluster group = bank(backend)) {
      Await.value(typed(group.node("n1").log(), Pay.class).submit(new Pay("ann", 200)));
      group.stop("n1");

      assertThatThrownBy(() -> ResultAcceptance.acceptName(group.config("n1"), "shop"))
          .hasMessageContaining("the log belongs to bank");
      assertThatCode(() -> ResultAcceptance.acceptName(group.config("n1"), "bank"))
          .doesNotThrowAnyException();
    }
  }

  @Test
  void emptyDiskWithAnotherStateMachineIsRefusedBeforeTheFirstSnapshot() throws IOException {
    try (LocalCluster group = bank("s3")) {
      Await.value(typed(group.node("n1").log(), Pay.class).submit(new Pay("ann", 200)));
      group.kill("n1");
      group.wipe("n1");
      assertRefused(
          group,
          new Machine<>("shop", Pay.class),
          "belongs to the state machine bank, not to shop");

      ResultAcceptance.acceptName(group.config("n1"), "bank");
      var log = typed(group.start("n1").log(), Pay.class);
      assertThat(Await.value(log.read("", ReadConsistency.LINEARIZABLE)))
          .isEqualTo(new Pay("ann", 200));
    }
  }

  /** A snapshot refuses the start, whereas the log halts the replica during its replay. */
  private static void assertRefused(LocalCluster group, StateMachine code, String error) {
    assertThatThrownBy(
            () -> {
              try (QuorateNode node = QuorateNode.start(group.config("n1"), code)) {
                node.awaitReady(Await.TIMEOUT);
              }
            })
        .hasMessageContaining(error);
  }
}
