// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import static io.quorate.sim.contract.ContractTestStateMachine.bytes;
import static io.quorate.sim.contract.ContractTestStateMachine.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.api.ReadConsistency;
import io.quorate.api.Receipt;
import io.quorate.api.ReplicatedLog;
import io.quorate.api.Session;
import io.quorate.api.SessionOptions;
import io.quorate.api.SessionOptions.Order;
import io.quorate.api.error.Closed;
import io.quorate.api.error.CommandFailed;
import io.quorate.api.error.ConsensusException;
import io.quorate.api.error.ConsensusException.Outcome;
import io.quorate.api.error.NotLeader;
import io.quorate.api.watch.Event;
import io.quorate.api.watch.Watch;
import io.quorate.sim.check.Call;
import io.quorate.sim.check.History;
import io.quorate.sim.check.Linearizability;
import io.quorate.sim.check.Models;
import io.quorate.sim.check.Verdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the guarantees of {@link ReplicatedLog}, on any backend and connection. */
@Timeout(300)
public abstract class ReplicatedLogContract {
  private ReplicatedLogHarness group;

  /** Returns a new group with an empty state, which the test closes. */
  protected abstract ReplicatedLogHarness group();

  @BeforeEach
  final void startGroup() {
    group = group();
  }

  @AfterEach
  final void stopGroup() {
    group.close();
  }

  @Test
  public void submitReturnsCommandResult() {
    Session session = group.get(group.client().openSession());
    Receipt first = group.get(session.submit(bytes("add x 5")));
    Receipt second = group.get(session.submit(bytes("add x 2")));

    assertThat(text(first.result())).isEqualTo("5");
    assertThat(text(second.result())).isEqualTo("7");
    assertThat(first.index()).isGreaterThan(session.id());
    assertThat(second.index()).isGreaterThan(first.index());
    assertThat(first.epoch()).isNotNegative();
  }

  @Test
  public void theCallerMayReuseItsArrayAtOnce() {
    ReplicatedLog log = group.client();
    Session session = group.get(log.openSession());
    List<Function<byte[], CompletableFuture<Receipt>>> methods =
        List.of(
            log::submit,
            log::submitIdempotent,
            session::submit,
            command -> session.submitAll(List.of(command)).getFirst());
    List<CompletableFuture<Receipt>> calls = new ArrayList<>();
    for (var method : methods) {
      byte[] command = bytes("add x 1");
      calls.add(method.apply(command));
      command[command.length - 1] = '9';
    }
    calls.forEach(group::get);

    byte[] query = bytes("get x");
    CompletableFuture<byte[]> sum = log.read(query, ReadConsistency.LINEARIZABLE);
    query[query.length - 1] = 'y';
    assertThat(text(group.get(sum))).isEqualTo("4");
  }

  @Test
  public void readsSeeAcknowledgedWrites() {
    ReplicatedLog writer = group.client();
    ReplicatedLog reader = group.client();
    Session session = group.get(writer.openSession());
    for (int i = 1; i <= 20; i++) {
      Receipt receipt = group.get(session.submit(bytes("add x 1")));
      assertThat(read(group, reader, "get x", ReadConsistency.LINEARIZABLE)).isEqualTo("" + i);
      assertThat(read(group, reader, "get x", ReadConsistency.local(receipt.index())))
          .isEqualTo("" + i);
    }
    ReadConsistency bounded = ReadConsistency.bounded(Duration.ofMinutes(5));
    assertThat(Long.parseLong(read(group, reader, "get x", bounded))).isBetween(0L, 20L);
  }

  @Test
  public void orderedSessionPreservesCallOrder() {
    Session session = group.get(group.client().openSession());
    List<CompletableFuture<Receipt>> futures = new ArrayList<>();
    StringBuilder expected = new StringBuilder();
    for (int i = 0; i < 200; i++) {
      futures.add(session.submit(bytes("note w" + i)));
      expected.append(i == 0 ? "" : " ").append("w").append(i);
      if (i == 100) {
        group.injectFault();
      }
    }
    long before = 0;
    for (CompletableFuture<Receipt> future : futures) {
      Receipt receipt = group.get(future);
      assertThat(receipt.index()).isGreaterThan(before);
      before = receipt.index();
    }
    assertThat(read(group, group.client(), "diary", ReadConsistency.LINEARIZABLE))
        .isEqualTo(expected.toString());
  }

  @Test
  public void commandsApplyExactlyOnceUnderFaults() {
    SessionOptions unordered = new SessionOptions(Order.NONE, Duration.ofHours(1));
    List<Session> sessions = new ArrayList<>();
    for (int client = 0; client < 4; client++) {
      ReplicatedLog log = group.client();
      sessions.add(group.get(client % 2 == 0 ? log.openSession() : log.openSession(unordered)));
    }
    int acknowledged = 0;
    for (int round = 0; round < 12; round++) {
      List<CompletableFuture<Receipt>> futures = new ArrayList<>();
      for (Session session : sessions) {
        for (int i = 0; i < 10; i++) {
          futures.add(session.submit(bytes("add x 1")));
        }
      }
      if (round % 4 == 1) {
        group.injectFault();
      }
      for (CompletableFuture<Receipt> future : futures) {
        group.get(future);
        acknowledged++;
      }
    }
    assertThat(read(group, group.client(), "get x", ReadConsistency.LINEARIZABLE))
        .isEqualTo("" + acknowledged);
  }

  @Test
  public void largeBatchIsAppliedInOrder() {
    Session session = group.get(group.client().openSession());
    List<byte[]> commands = new ArrayList<>();
    for (int i = 0; i < 3000; i++) {
      commands.add(bytes("add x 1"));
    }
    List<CompletableFuture<Receipt>> futures = session.submitAll(commands);
    group.injectFault();
    for (int i = 0; i < 3000; i++) {
      assertThat(text(group.get(futures.get(i)).result())).isEqualTo("" + (i + 1));
    }
  }

  @Test
  public void commandWithTicketAppliesOnceAfterClientCloses() {
    int expected = 0;
    for (int round = 0; round < 3; round++) {
      ReplicatedLog log = group.client();
      Session session = group.get(log.openSession());
      List<byte[]> tickets = new ArrayList<>();
      List<CompletableFuture<Receipt>> futures = new ArrayList<>();
      for (int i = 0; i < 8; i++) {
        futures.add(session.submitRepeatable(bytes("add x 1"), tickets::add));
      }
      if (round == 1) {
        group.injectFault();
      }
      log.close();

      ReplicatedLog later = group.client();
      for (int i = 0; i < 8; i++) {
        expected++;
        if (failureOrNull(group, futures.get(i)) != null) {
          Receipt receipt = group.get(later.repeat(tickets.get(i)));
          assertThat(text(receipt.result())).isEqualTo("" + expected);
          if (i == 7) {
            Receipt again = group.get(later.repeat(tickets.get(i)));
            assertThat(again.index()).isEqualTo(receipt.index());
          }
        }
      }
    }
    assertThat(read(group, group.client(), "get x", ReadConsistency.LINEARIZABLE))
        .isEqualTo("" + expected);
  }

  @Test
  public void stateMachineExceptionIsReturnedToCaller() {
    Session session = group.get(group.client().openSession());
    ConsensusException failure = failureOf(group, session.submit(bytes("fail once")));
    assertThat(failure).isInstanceOf(CommandFailed.class);
    assertThat(failure.outcome()).isEqualTo(Outcome.APPLIED);

    group.get(session.submit(bytes("note after")));
    assertThat(read(group, group.client(), "diary", ReadConsistency.LINEARIZABLE))
        .isEqualTo("once after");
  }

  @Test
  public void managedSessionAppliesOnceAndInOrderUnderFaults() {
    ReplicatedLog log = group.client();
    int sum = 0;
    for (int round = 0; round < 2; round++) {
      List<CompletableFuture<Receipt>> futures = new ArrayList<>();
      for (int i = 0; i < 50; i++) {
        futures.add(log.submit(bytes("add x 1")));
      }
      group.injectFault();
      for (CompletableFuture<Receipt> future : futures) {
        assertThat(text(group.get(future).result())).isEqualTo(String.valueOf(++sum));
      }
    }
    assertThat(read(group, log, "get x", ReadConsistency.LINEARIZABLE)).isEqualTo("100");
  }

  @Test
  public void sessionIdsAreUnique() {
    ReplicatedLog log = group.client();
    List<Long> ids = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      Session session = group.get(log.openSession());
      assertThat(ids).doesNotContain(session.id());
      ids.add(session.id());
      group.get(session.submit(bytes("note s" + i)));
    }
    assertThat(ids).isSorted();
  }

  @Test
  public void aCommandWithoutASessionIsApplied() {
    ReplicatedLog log = group.client();
    Receipt receipt = group.get(log.submitIdempotent(bytes("add y 1")));
    assertThat(receipt.index()).isPositive();
    // Delivery is at least once: the client may have retried after a lost response.
    assertThat(Long.parseLong(read(group, log, "get y", ReadConsistency.LINEARIZABLE)))
        .isPositive();
  }

  /**
   * Checks that a command takes effect only in the given epoch, and never if it is reported as not
   * applied.
   */
  @Test
  public void submitAsAppliesOnlyInGivenEpoch() {
    ReplicatedLog log = group.client();
    // Submit a command to learn the current epoch. Use a separate counter, y, because a command
    // without a session may be applied twice.
    long epoch = group.get(log.submitIdempotent(bytes("add y 1"))).epoch();
    assertThat(failureOf(group, log.submitAs(epoch + 1000, bytes("add x 1"))))
        .isInstanceOf(NotLeader.class)
        .hasMessageContaining("epoch " + (epoch + 1000) + ", but the current epoch is");
    int applied = 0;
    int unknown = 0;
    for (int i = 0; i < 40; i++) {
      if (i == 10) {
        group.injectFault();
      }
      CompletableFuture<Receipt> future = log.submitAs(epoch, bytes("add x 1"));
      ConsensusException failure = failureOrNull(group, future);
      if (failure == null) {
        assertThat(future.join().epoch()).isEqualTo(epoch);
        applied++;
      } else if (failure.outcome() == Outcome.INDETERMINATE) {
        unknown++;
      }
    }
    assertThat(Integer.parseInt(read(group, log, "get x", ReadConsistency.LINEARIZABLE)))
        .isBetween(applied, applied + unknown);
  }

  @Test
  public void closedSessionRejectsCommands() {
    ReplicatedLog log = group.client();
    Session session = group.get(log.openSession());
    group.get(session.submit(bytes("add x 1")));
    session.close();
    ConsensusException failure = failureOf(group, session.submit(bytes("add x 1")));

    assertThat(failure.outcome()).isEqualTo(Outcome.NOT_APPLIED);
    assertThat(read(group, log, "get x", ReadConsistency.LINEARIZABLE)).isEqualTo("1");
  }

  @Test
  public void closedClientRejectsAllCalls() {
    ReplicatedLog log = group.client();
    Session session = group.get(log.openSession());
    log.close();

    assertThat(failureOf(group, session.submit(bytes("add x 1")))).isInstanceOf(Closed.class);
    assertThat(failureOf(group, log.openSession())).isInstanceOf(Closed.class);
    assertThat(failureOf(group, log.read(bytes("get x"), ReadConsistency.LINEARIZABLE)))
        .isInstanceOf(Closed.class);
    assertThat(read(group, group.client(), "get x", ReadConsistency.LINEARIZABLE)).isEqualTo("0");
  }

  @Test
  public void closeCompletesInFlightCommands() {
    ReplicatedLog log = group.client();
    Session session = group.get(log.openSession());
    List<CompletableFuture<Receipt>> futures = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      futures.add(session.submit(bytes("add x 1")));
    }
    log.close();
    int known = 0;
    int open = 0;
    for (CompletableFuture<Receipt> future : futures) {
      ConsensusException failure = failureOrNull(group, future);
      known += failure == null ? 1 : 0;
      open += failure != null && failure.outcome() == Outcome.INDETERMINATE ? 1 : 0;
    }
    long applied =
        Long.parseLong(read(group, group.client(), "get x", ReadConsistency.LINEARIZABLE));
    assertThat(applied).isBetween((long) known, (long) known + open);
  }

  @Test
  public void eventsArriveOnceAndInOrderUnderFaults() {
    ReplicatedLog log = group.client();
    Session session = group.get(log.openSession());
    List<String> published = new ArrayList<>();
    List<String> received = new ArrayList<>();
    try (Watch watch = group.client().watch(1)) {
      for (int round = 0; round < 12; round++) {
        if (round % 4 == 1) {
          group.injectFault();
        }
        List<CompletableFuture<Receipt>> futures = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
          String word = "w" + round + "-" + i;
          futures.add(session.submit(bytes("publish " + word + "," + word + "!")));
          published.add(word);
          published.add(word + "!");
        }
        futures.forEach(group::get);
        while (round % 3 == 2 && received.size() < published.size()) {
          received.add(text(group.next(watch).payload()));
        }
      }
    }
    assertThat(received).isEqualTo(published);
  }

  @Test
  public void watchResumesFromPosition() {
    ReplicatedLog log = group.client();
    Session session = group.get(log.openSession());
    long first = group.get(session.submit(bytes("publish a,b"))).index();
    long second = group.get(session.submit(bytes("publish c"))).index();
    Event within;
    try (Watch watch = log.watch(first)) {
      within = group.next(watch);
    }
    assertThat(text(within.payload())).isEqualTo("a");
    try (Watch watch = log.watch(within.index(), within.ordinal() + 1)) {
      assertThat(text(group.next(watch).payload())).isEqualTo("b");
    }
    try (Watch watch = log.watch(within.index() + 1)) {
      assertThat(group.next(watch).index()).isEqualTo(second);
    }
  }

  /** Checks that concurrent reads and writes from several clients are linearizable under faults. */
  @Test
  public void historiesAreLinearizable() {
    History history = new History();
    List<ReplicatedLog> logs = new ArrayList<>();
    List<Session> sessions = new ArrayList<>();
    for (int client = 0; client < 4; client++) {
      logs.add(group.client());
      sessions.add(group.get(logs.get(client).openSession()));
    }
    for (int round = 0; round < 40; round++) {
      List<CompletableFuture<?>> futures = new ArrayList<>();
      for (int client = 0; client < 4; client++) {
        String key = "k" + (round + client) % 2;
        futures.add(write(history, client, sessions.get(client), key));
        futures.add(read(history, client + 4, logs.get((client + 1) % 4), key));
      }
      if (round % 13 == 5) {
        group.injectFault();
      }
      futures.forEach(group::get);
    }
    Verdict verdict = Linearizability.check(history, Models.counter());

    assertThat(verdict.passed()).as(verdict.text()).isTrue();
    assertThat(history.size()).isEqualTo(320);
  }

  private static CompletableFuture<?> write(
      History history, int client, Session session, String key) {
    int id = history.call(client, Call.of("add", key, "1"), System.nanoTime());
    return session
        .submit(bytes("add " + key + " 1"))
        .handle((receipt, failure) -> {
          byte[] result = receipt == null ? null : receipt.result();
          recordCompletion(history, id, result, receipt == null ? 0 : receipt.index(), failure);
          return null;
        });
  }

  private static CompletableFuture<?> read(
      History history, int client, ReplicatedLog log, String key) {
    int id = history.call(client, Call.of("read", key), System.nanoTime());
    return log.read(bytes("get " + key), ReadConsistency.LINEARIZABLE)
        .handle((result, failure) -> {
          recordCompletion(history, id, result, 0, failure);
          return null;
        });
  }

  private static void recordCompletion(
      History history, int id, byte @Nullable [] result, long index, @Nullable Throwable failure) {
    long now = System.nanoTime();
    if (result != null) {
      history.ok(id, text(result), index, now);
    } else if (unwrapFailure(failure).outcome() == Outcome.NOT_APPLIED) {
      history.fail(id, String.valueOf(failure), now);
    } else {
      history.info(id, String.valueOf(failure), now);
    }
  }

  private static String read(
      ReplicatedLogHarness group, ReplicatedLog log, String query, ReadConsistency consistency) {
    return text(group.get(log.read(bytes(query), consistency)));
  }

  private static ConsensusException failureOf(
      ReplicatedLogHarness group, CompletableFuture<?> future) {
    ConsensusException failure = failureOrNull(group, future);
    assertThat(failure).as("expected exception").isNotNull();
    return Objects.requireNonNull(failure);
  }

  private static @Nullable ConsensusException failureOrNull(
      ReplicatedLogHarness group, CompletableFuture<?> future) {
    Throwable thrown = catchThrowable(() -> group.get(future));
    return thrown == null ? null : unwrapFailure(thrown);
  }

  private static ConsensusException unwrapFailure(@Nullable Throwable thrown) {
    Throwable cause = thrown;
    while (cause instanceof CompletionException && cause.getCause() != null) {
      cause = cause.getCause();
    }
    assertThat(cause).isInstanceOf(ConsensusException.class);
    return (ConsensusException) Objects.requireNonNull(cause);
  }
}
