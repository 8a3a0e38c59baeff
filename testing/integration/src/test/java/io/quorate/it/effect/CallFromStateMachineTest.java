// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.effect;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.ReadConsistency;
import io.quorate.api.ReplicatedLog;
import io.quorate.api.Session;
import io.quorate.api.error.ReadRefused;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.watch.Watch;
import io.quorate.node.ClientSettings;
import io.quorate.node.QuorateClient;
import io.quorate.node.QuorateNode;
import io.quorate.sim.contract.EchoStateMachine;
import io.quorate.sim.local.LocalCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a state machine can wait for another group, but not for its own. */
@Timeout(60)
class CallFromStateMachineTest {
  private static final byte[] EMPTY = {};
  private static final String MISTAKE = "the state machine called its own group";

  private final CallingMachine machine = new CallingMachine();

  @TempDir private Path directory;
  private LocalCluster cluster;
  private QuorateNode node;

  @BeforeEach
  void start() throws Exception {
    cluster = new LocalCluster(directory.resolve("own"), "raft", 1);
    node = QuorateNode.start(cluster.config("n1"), machine);
    node.awaitReady();
  }

  @AfterEach
  void stop() {
    node.close();
  }

  @Test
  void everyKindOfCallFromApplyFails() {
    ReplicatedLog log = node.log();
    try (Session session = log.openSession().join();
        Watch watch = log.watch(1, 0);
        QuorateClient remote = QuorateClient.connect(cluster.config("n1").groupConfig())) {
      List<Callable<?>> calls =
          List.of(
              () -> remote.log().submit(EMPTY).join(),
              () -> log.submit(EMPTY).join(),
              () -> log.submitIdempotent(EMPTY).join(),
              () -> log.read(EMPTY, ReadConsistency.local(0)).join(),
              () -> log.openSession().join(),
              () -> session.submit(EMPTY).join(),
              () -> session.submitAll(List.of(EMPTY)).getFirst().join(),
              () -> node.takeSnapshot().join(),
              watch::next);
      for (Callable<?> call : calls) {
        CompletableFuture<String> outcome = machine.callOnceFrom("apply", call);
        log.submit(EMPTY).join();
        assertThat(outcome.join()).contains(ReadRefused.class.getName(), MISTAKE);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"requiredVersion", "query", "capture"})
  void callFromAnotherMethodFails(String method) {
    ReplicatedLog log = node.log();
    CompletableFuture<String> outcome =
        machine.callOnceFrom(method, () -> log.submit(EMPTY).join());

    log.submit(EMPTY).join();
    log.read(EMPTY, ReadConsistency.LINEARIZABLE).join();
    node.takeSnapshot().join();

    assertThat(outcome.join()).contains(MISTAKE);
  }

  @Test
  void applyMayWaitForAnotherGroupWithTheSameName() {
    var second = new LocalCluster(directory.resolve("other"), "raft", 1);
    try (QuorateNode other = QuorateNode.start(second.config("n1"), new CallingMachine());
        QuorateClient remote = QuorateClient.connect(second.config("n1").groupConfig())) {
      for (ReplicatedLog log : List.of(remote.log(), other.log())) {
        CompletableFuture<String> outcome =
            machine.callOnceFrom("apply", () -> log.submit(EMPTY).join());
        node.log().submit(EMPTY).join();
        assertThat(outcome.join()).isEqualTo("ok");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"accepted", "malformed"})
  void callbackOnTheApplyThreadMayCallTheGroup(String command) {
    var direct = ClientSettings.DEFAULT.withCallbacks(ClientSettings.DIRECT);
    try (ReplicatedLog log = node.newClient(direct)) {
      var attached = new CompletableFuture<Boolean>();
      var _ = machine.callOnceFrom("requiredVersion", attached::join);
      var next =
          log.submitIdempotent(command.getBytes(UTF_8))
              .handle((_, _) -> log.submitIdempotent(EMPTY));
      attached.complete(true);

      assertThat(next.join().join().index()).isPositive();
    }
  }

  private static final class CallingMachine extends EchoStateMachine {
    private record Plan(String method, Callable<?> call, CompletableFuture<String> outcome) {}

    private volatile Plan plan = new Plan("", () -> "", new CompletableFuture<>());

    CompletableFuture<String> callOnceFrom(String method, Callable<?> call) {
      var outcome = new CompletableFuture<String>();
      plan = new Plan(method, call, outcome);
      return outcome;
    }

    private void enter(String method) {
      Plan current = plan;
      if (current.method.equals(method) && !current.outcome.isDone()) {
        try {
          var _ = current.call.call();
          current.outcome.complete("ok");
        } catch (Exception e) {
          current.outcome.complete(e.toString());
        }
      }
    }

    @Override
    public int requiredVersion(byte[] command) {
      enter("requiredVersion");
      if (new String(command, UTF_8).equals("malformed")) {
        throw new IllegalArgumentException("malformed");
      }
      return 1;
    }

    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      enter("apply");
      return EMPTY;
    }

    @Override
    public byte[] query(byte[] query) {
      enter("query");
      return EMPTY;
    }

    @Override
    public SnapshotSource capture() {
      enter("capture");
      return _ -> {};
    }
  }
}
