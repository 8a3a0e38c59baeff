// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.api.Receipt;
import io.quorate.api.Session;
import io.quorate.api.error.CommandFailed;
import io.quorate.api.error.CommandTooLarge;
import io.quorate.api.error.ConsensusException;
import io.quorate.api.error.ConsensusException.Outcome;
import io.quorate.api.error.Indeterminate;
import io.quorate.api.error.NotLeader;
import io.quorate.api.error.ReadRefused;
import io.quorate.api.error.SessionExpired;
import io.quorate.core.client.FakeReplicas.ReceivedRequest;
import io.quorate.core.log.CommandKind;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.version.UpgradeRequest;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that the client reports {@code APPLIED} or {@code NOT_APPLIED} only if that outcome is
 * certain.
 */
class CommandOutcomeTest {
  private static final byte[] COMMAND = "a".getBytes(UTF_8);
  private static final Duration TIMEOUT = Duration.ofSeconds(4);
  private static final long HOUR_NANOS = Duration.ofHours(1).toNanos();

  private final ManualActorHost host = new ManualActorHost();
  private final FakeReplicas replicas = new FakeReplicas("n1", "n2", "n3");
  private final LogClient client =
      LogClient.start(
          replicas,
          host,
          host,
          new ClientOptions(
                  TIMEOUT, Duration.ofSeconds(1), Duration.ofMillis(2), Duration.ofMillis(50), 16)
              .withCallbacks(Runnable::run),
          new SplittableRandom(1));

  @AfterEach
  void close() {
    client.close();
  }

  static Stream<RefusalCode> refusals() {
    return Arrays.stream(RefusalCode.values())
        .filter(code -> code.outcome() == Outcome.NOT_APPLIED);
  }

  @ParameterizedTest
  @MethodSource("refusals")
  void rejectedRetryIsIndeterminateWhileEarlierAttemptIsPending(RefusalCode code) {
    Session session = open();
    List<CompletableFuture<?>> calls =
        List.of(session.submit(COMMAND), client.submitIdempotent(COMMAND), client.openSession());
    assertThat(replicas.at("n1").take()).hasSize(3);

    replicas.refuseAll(code);
    host.advance(TIMEOUT.toMillis() + 1);

    assertThat(calls)
        .allSatisfy(call -> assertThat(call.exceptionNow()).isInstanceOf(Indeterminate.class));
  }

  @ParameterizedTest
  @MethodSource("refusals")
  void rejectedCommandWithTicketIsIndeterminate(RefusalCode code) {
    Session session = open();
    replicas.refuseAll(code);
    CompletableFuture<Receipt> call = session.submitRepeatable(COMMAND, ticket -> {});
    host.advance(TIMEOUT.toMillis() + 1);
    assertThat(call.exceptionNow()).isInstanceOf(Indeterminate.class);
  }

  @Test
  void failureOfTheStateMachineCountsFromAnAbandonedAttempt() {
    List<CompletableFuture<?>> calls =
        List.of(
            client.read(COMMAND, ReadConsistency.LINEARIZABLE), client.submitIdempotent(COMMAND));
    var slow = replicas.at("n1").take();
    host.advance(1_500);
    assertThat(replicas.takeAll()).hasSize(2);

    slow.forEach(attempt -> attempt.reject(RefusalCode.COMMAND_FAILED, null));

    assertThat(calls)
        .allSatisfy(call -> assertThat(call.exceptionNow()).isInstanceOf(CommandFailed.class));
    host.advance(TIMEOUT.toMillis());
    assertThat(replicas.takeAll()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({", INDETERMINATE", "INDETERMINATE, INDETERMINATE", "NOT_READY, NOT_APPLIED"})
  void lateRejectionIsCertainOnlyIfTheRetryWasRefused(
      @Nullable RefusalCode retry, Outcome outcome) {
    CompletableFuture<Receipt> call = client.submitIdempotent(COMMAND);
    var slow = replicas.at("n1").takeOne();
    host.advance(1_500);
    var second = replicas.at("n2").takeOne();
    if (retry != null) {
      second.reject(retry, null);
    }

    slow.reject(RefusalCode.MALFORMED_COMMAND, null);

    assertThat(call.exceptionNow()).hasMessageContaining("MALFORMED_COMMAND");
    assertThat(((ConsensusException) call.exceptionNow()).outcome()).isEqualTo(outcome);
    host.advance(TIMEOUT.toMillis());
    assertThat(replicas.takeAll()).isEmpty();
  }

  @Test
  void commandWithALostAttemptDoesNotBlockItsSessionOnFullDisks() {
    Session session = open();
    CompletableFuture<Receipt> put = session.submit(COMMAND);
    replicas.at("n1").takeOne().reject(RefusalCode.INDETERMINATE, null);
    CompletableFuture<Receipt> delete = session.submit(COMMAND);
    host.advance(100);
    var sent = replicas.takeAll();
    sent.get(0).reject(RefusalCode.DISK_FULL, null);
    assertThat(put.exceptionNow()).isInstanceOf(Indeterminate.class);

    sent.get(1).reject(RefusalCode.OUT_OF_ORDER, null);
    host.advance(100);
    var resent = replicas.takeAll().getFirst();
    assertThat(resent.acknowledgedBelow()).isEqualTo(2);
    resent.reply("deleted");
    assertThat(delete).isCompleted();
  }

  @Test
  void commandThatFollowsARefusalIsSentOnce() {
    Session session = open();
    var next = session.submit(COMMAND).handle((receipt, failure) -> session.submit(COMMAND));
    replicas.at("n1").take().getFirst().reject(RefusalCode.MALFORMED_COMMAND, null);
    host.advance(1);

    var sent = replicas.at("n1").take();
    assertThat(sent).hasSize(1);
    sent.getFirst().reject(RefusalCode.VERSION_NOT_ACTIVE, null);
    assertThat(next.resultNow().exceptionNow()).isInstanceOf(ReadRefused.class);
  }

  @Test
  void errorExplainsWhyTheLeaderIsUnreachable() {
    Session session = open();
    replicas.at("n1").refusal = Refusal.notLeader(NodeId.of("n2"));
    replicas.at("n2").refusal = Refusal.of(RefusalCode.NOT_READY, "b:1 is an unknown host");
    replicas.at("n3").refusal = Refusal.of(RefusalCode.NOT_READY, "c:1 is an unknown host");
    List<CompletableFuture<?>> calls =
        List.of(session.submit(COMMAND), client.submitIdempotent(COMMAND), client.openSession());

    host.advance(TIMEOUT.toMillis() + 1);

    assertThat(calls)
        .allSatisfy(call ->
            assertThat(call.exceptionNow())
                .isInstanceOf(NotLeader.class)
                .hasMessageContainingAll("the leader is n2", "b:1 is an unknown host"));
  }

  @Test
  void closingReplicaDoesNotLookLikeAClosedClient() {
    Session session = open();
    for (String node : List.of("n1", "n2", "n3")) {
      replicas.at(node).refusal = Refusal.of(RefusalCode.CLOSED, node + " is closing");
    }
    List<CompletableFuture<?>> calls =
        List.of(session.submit(COMMAND), client.submitIdempotent(COMMAND), client.submit(COMMAND));

    host.advance(TIMEOUT.toMillis() + 1);

    assertThat(calls)
        .allSatisfy(call -> assertThat(call.exceptionNow()).isInstanceOf(NotLeader.class));
  }

  @Test
  void errorNamesTheLeaderThatDoesNotRespond() {
    replicas.at("n1").refusal = Refusal.notLeader(NodeId.of("n2"));
    CompletableFuture<?> call = client.openSession();

    host.advance(TIMEOUT.toMillis() + 1);

    assertThat(call.exceptionNow())
        .isInstanceOf(Indeterminate.class)
        .hasMessageEndingWith("failed: timed out waiting for a response from n2");
  }

  @Test
  void commandWithTicketIsIndeterminateAfterClientClose() {
    Session session = open();
    replicas.refuseAll(RefusalCode.NOT_LEADER);
    CompletableFuture<Receipt> call = session.submitRepeatable(COMMAND, ticket -> {});
    client.close();
    assertThat(call.exceptionNow()).isInstanceOf(Indeterminate.class);
  }

  @Test
  void unansweredUpgradeIsIndeterminateUnlessItIsADryRun() {
    CompletableFuture<byte[]> upgrade = client.upgrade(new UpgradeRequest(2, false, false));
    CompletableFuture<byte[]> dryRun = client.upgrade(new UpgradeRequest(2, false, true));

    host.advance(TIMEOUT.toMillis() + 1);

    assertThat(upgrade.exceptionNow()).isInstanceOf(Indeterminate.class);
    assertThat(dryRun.exceptionNow()).isInstanceOf(ReadRefused.class);
  }

  @Test
  void timeoutWhileTicketIsSavedIsIndeterminate() {
    CompletableFuture<Receipt> call =
        open().submitRepeatable(COMMAND, ticket -> host.advance(TIMEOUT.toMillis() + 1));
    assertThat(call.exceptionNow())
        .isInstanceOf(Indeterminate.class)
        .hasMessageContaining("ticket");
    assertThat(replicas.takeAll()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(names = {"TOO_LARGE", "UNSUPPORTED"})
  void returnsResultFromAcceptingReplica(RefusalCode code) {
    CompletableFuture<Receipt> call = open().submit(COMMAND);
    replicas.at("n1").takeOne().reject(RefusalCode.INDETERMINATE, null);
    replicas.at("n2").refusal = Refusal.of(code, "rejected by this replica");
    replicas.at("n3").refusal = Refusal.of(code, "rejected by this replica");
    host.advance(200);

    replicas.at("n1").takeOne().reply("A");

    assertThat(call.resultNow().result()).asString(UTF_8).isEqualTo("A");
  }

  @Test
  void commandRejectedByAllReplicasDoesNotBlockSession() {
    Session session = open();
    CompletableFuture<Receipt> call = session.submit(COMMAND);
    replicas.at("n1").takeOne().reject(RefusalCode.INDETERMINATE, null);
    for (String node : List.of("n2", "n3", "n1")) {
      host.advance(100);
      replicas.at(node).takeOne().reject(RefusalCode.TOO_LARGE, null);
    }
    assertThat(call.exceptionNow())
        .isInstanceOf(Indeterminate.class)
        .hasMessageContaining("TOO_LARGE");

    session.submit(COMMAND);
    host.advance(100);
    assertThat(replicas.at("n1").takeOne().acknowledgedBelow()).isEqualTo(2);
  }

  @Test
  void reportsLastErrorIfAllAttemptsAreRejected() {
    CompletableFuture<Receipt> call = open().submit(COMMAND);
    ReceivedRequest slow = replicas.at("n1").takeOne();
    host.advance(1_100);
    replicas.at("n2").takeOne().reject(RefusalCode.TOO_LARGE, null);
    assertThat(call).isNotDone();

    slow.reject(RefusalCode.TOO_LARGE, null);

    assertThat(call.exceptionNow()).isInstanceOf(CommandTooLarge.class);
  }

  /**
   * Resubmitting a ticket can make the group skip earlier commands of the session, so a stale
   * sequence number does not prove that a command was applied.
   */
  @Test
  void staleSequenceNumberIsIndeterminate() {
    CompletableFuture<Receipt> call = open().submit(COMMAND);
    replicas.at("n1").takeOne().reject(RefusalCode.STALE_SEQUENCE, null);
    assertThat(call.exceptionNow()).isInstanceOf(Indeterminate.class);
  }

  @Test
  void unsentCommandOfExpiredSessionIsNotApplied() {
    Session session = open();
    session.submit(new byte[(int) SendWindow.SENT_BYTES_MAX]);
    CompletableFuture<Receipt> unsent = session.submit(COMMAND);
    replicas.at("n1").takeOne().reject(RefusalCode.SESSION_EXPIRED, null);
    assertThat(unsent.exceptionNow()).isInstanceOf(SessionExpired.class);
  }

  @Test
  void sessionThatOpensAfterTimeoutIsClosed() {
    CompletableFuture<Session> call = client.openSession();
    ReceivedRequest opening = replicas.at("n1").takeOne();
    host.advance(TIMEOUT.toMillis() + 1);
    assertThat(call.exceptionNow()).isInstanceOf(Indeterminate.class);
    replicas.takeAll();

    opening.replyWithSession(7, HOUR_NANOS);

    assertThat(replicas.takeAll())
        .extracting(ReceivedRequest::kind)
        .containsExactly(CommandKind.CLOSE_SESSION);
  }

  private Session open() {
    CompletableFuture<Session> session = client.openSession();
    replicas.at("n1").takeOne().replyWithSession(7, HOUR_NANOS);
    return session.join();
  }
}
