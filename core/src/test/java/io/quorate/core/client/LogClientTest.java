// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.api.Receipt;
import io.quorate.api.Session;
import io.quorate.api.SessionOptions;
import io.quorate.api.error.Closed;
import io.quorate.api.error.CommandFailed;
import io.quorate.api.error.CommandTooLarge;
import io.quorate.api.error.ConsensusException;
import io.quorate.api.error.Indeterminate;
import io.quorate.api.error.NotLeader;
import io.quorate.api.error.Overloaded;
import io.quorate.api.error.ReadRefused;
import io.quorate.api.error.SessionExpired;
import io.quorate.api.error.TooManySessions;
import io.quorate.core.client.FakeReplicas.ReceivedRequest;
import io.quorate.core.log.CommandKind;
import io.quorate.core.protocol.RefusalCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the client against fake replicas with scripted responses. */
class LogClientTest {
  private final ManualActorHost host = new ManualActorHost();
  private final FakeReplicas replicas = new FakeReplicas("n1", "n2", "n3");
  private final LogClient client =
      LogClient.start(
          replicas,
          host,
          host,
          ClientOptions.DEFAULT.withCallbacks(ClientOptions.DIRECT),
          new SplittableRandom(1));

  @AfterEach
  void close() {
    client.close();
  }

  @Test
  void sessionCommandsAreSentInOrderAndComplete() {
    Session session = open(7);
    CompletableFuture<Receipt> first = session.submit(bytes("a"));
    CompletableFuture<Receipt> second = session.submit(bytes("b"));

    List<ReceivedRequest> arrived = replicas.at("n1").take();
    assertThat(arrived).extracting(ReceivedRequest::payload).containsExactly("a", "b");
    assertThat(arrived).extracting(ReceivedRequest::sequence).containsExactly(1L, 2L);
    assertThat(arrived).allSatisfy(call -> assertThat(call.session()).isEqualTo(7));

    arrived.get(1).reply("B");
    assertThat(first).isNotDone();
    assertThat(second.join().result()).isEqualTo(bytes("B"));
    arrived.get(0).reply("A");
    assertThat(first.join().index()).isEqualTo(101);
  }

  @Test
  void callBacksOffIfTwoReplicasNameEachOther() {
    assertBacksOffInARedirectLoop(client.submitIdempotent(bytes("a")));
  }

  @Test
  void sessionBacksOffIfTwoReplicasNameEachOther() {
    assertBacksOffInARedirectLoop(open(7).submit(bytes("a")));
  }

  private void assertBacksOffInARedirectLoop(CompletableFuture<Receipt> receipt) {
    int requests = 0;
    for (int millis = 0; millis < 1_000; millis++) {
      NodeId other = NodeId.of(replicas.at("n1").received.isEmpty() ? "n1" : "n2");
      for (ReceivedRequest request : replicas.takeAll()) {
        request.reject(RefusalCode.NOT_LEADER, other);
        requests++;
      }
      host.advance(1);
    }
    assertThat(requests).isLessThan(50);
    host.advance(1_000);
    replicas.takeAll().forEach(request -> request.reply("A"));
    assertThat(receipt).isCompleted();
  }

  @Test
  void timerFailureFailsAllCalls() {
    Session session = open(7);
    CompletableFuture<Receipt> before = session.submit(bytes("a"));
    host.failAll(new IllegalStateException("a bug"));
    assertThat(before).isCompletedExceptionally();
    assertThat(session.submit(bytes("b"))).isCompletedExceptionally();
    assertThat(client.submitIdempotent(bytes("c")))
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withMessageContaining("a bug");
  }

  @Test
  void inFlightCallTimesOutAsIndeterminate() {
    CompletableFuture<Receipt> receipt = client.submitIdempotent(bytes("a"));
    for (int millis = 0; millis < 29_700; millis++) {
      host.advance(1);
      replicas.takeAll().forEach(call -> call.reject(RefusalCode.NOT_LEADER, null));
    }
    host.advance(400);
    assertThat(replicas.takeAll()).as("requests in flight").hasSize(1);
    assertThatThrownBy(receipt::join).hasCauseInstanceOf(Indeterminate.class);
  }

  @Test
  void timeoutReportsEarlierRefusal() {
    CompletableFuture<Receipt> receipt = client.submitIdempotent(bytes("a"));
    ReceivedRequest slow = replicas.at("n1").takeOne();
    host.advance(2_500);
    slow.reject(RefusalCode.HALTED, null); // This is a late response to an abandoned attempt.
    host.advance(31_000);
    assertThatThrownBy(receipt::join)
        .hasCauseInstanceOf(Indeterminate.class)
        .hasMessageContaining("last error: HALTED");
  }

  @Test
  void sessionOpenedAfterClientCloseFails() {
    CompletableFuture<Session> session = client.openSession();
    ReceivedRequest opening = replicas.at("n1").takeOne();
    client.close();
    opening.replyWithSession(8, Duration.ofHours(1).toNanos());
    assertThat(session).isCompletedExceptionally();
    assertThat(replicas.takeAll()).isEmpty();
  }

  @Test
  @SuppressWarnings("NullAway") // This test passes null arguments on purpose.
  void invalidArgumentsAreRejectedWithoutSideEffects() {
    Session session = open(7);
    assertThatNullPointerException().isThrownBy(() -> session.submit(null));
    assertThatNullPointerException().isThrownBy(() -> session.submit(null, Duration.ofSeconds(1)));
    assertThatNullPointerException().isThrownBy(() -> session.submit(bytes("a"), null));
    assertThatNullPointerException().isThrownBy(() -> client.submitIdempotent(null));
    assertThatNullPointerException().isThrownBy(() -> client.openSession(null));
    assertThatNullPointerException()
        .isThrownBy(() -> client.read(null, ReadConsistency.LINEARIZABLE));
    assertThatNullPointerException().isThrownBy(() -> client.read(bytes("q"), null));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> session.submit(bytes("a"), Duration.ZERO))
        .withMessageContaining("must be positive");
    host.advance(3_000);

    CompletableFuture<Receipt> next = session.submit(bytes("b"));
    ReceivedRequest arrived = replicas.at("n1").takeOne();
    assertThat(arrived.sequence()).isEqualTo(1);
    arrived.reply("B");
    assertThat(next).isCompleted();
  }

  @Test
  void exceptionDuringSendIsRetried() {
    Session session = open(7);
    replicas.at("n1").failure = new IllegalStateException("injected send failure");
    CompletableFuture<Receipt> inSession = session.submit(bytes("a"));
    CompletableFuture<Receipt> plain = client.submitIdempotent(bytes("b"));
    host.advance(300);
    replicas.takeAll().forEach(call -> call.reply("good"));
    assertThat(inSession).isCompleted();
    assertThat(plain).isCompleted();
  }

  @Test
  void sentCommandTimesOutAsIndeterminateAndIsResent() {
    Session session = open(7);
    byte[] command = bytes("a");
    CompletableFuture<Receipt> longTimeout = session.submit(bytes("x"), Duration.ofHours(1));
    CompletableFuture<Receipt> receipt = session.submit(command, Duration.ofMillis(20));
    replicas.at("n1").take();
    host.advance(19);
    assertThat(receipt).isNotDone();
    host.advance(2);
    assertThatThrownBy(receipt::join).hasCauseInstanceOf(Indeterminate.class);
    assertThat(longTimeout).isNotDone();

    command[0] = 'z'; // The caller may reuse the array after the timeout.
    host.advance(2_500);
    List<ReceivedRequest> again = replicas.at("n2").take();
    assertThat(again).extracting(ReceivedRequest::payload).containsExactly("x", "a");
  }

  @Test
  void unsentCommandTimesOutAsNotApplied() {
    Session session = open(7);
    replicas.refuseAll(RefusalCode.NOT_LEADER);
    CompletableFuture<Receipt> first = session.submit(bytes("a"));
    CompletableFuture<Receipt> waits = session.submit(bytes("b"), Duration.ofNanos(1));
    replicas.refuseAll(null);
    host.advance(1);
    assertThatThrownBy(waits::join)
        .hasCauseInstanceOf(NotLeader.class)
        .extracting(failure -> ((ConsensusException) failure.getCause()).outcome())
        .isEqualTo(ConsensusException.Outcome.NOT_APPLIED);
    host.advance(300);
    List<ReceivedRequest> sent = replicas.takeAll();
    assertThat(sent).extracting(ReceivedRequest::payload).doesNotContain("b").contains("a");
    assertThat(first).isNotDone();
  }

  @Test
  void sessionlessCallsUseTheirOwnTimeouts() {
    CompletableFuture<Receipt> longTimeout =
        client.submitIdempotent(bytes("a"), Duration.ofSeconds(Long.MAX_VALUE));
    CompletableFuture<byte[]> shortTimeout =
        client.read(bytes("b"), ReadConsistency.LINEARIZABLE, Duration.ofMillis(100));
    CompletableFuture<Session> session =
        client.openSession(SessionOptions.DEFAULT, Duration.ofMillis(200));
    host.advance(101);
    assertThatThrownBy(shortTimeout::join).hasCauseInstanceOf(ReadRefused.class);
    assertThat(session).isNotDone();
    host.advance(100);
    assertThatThrownBy(session::join).hasCauseInstanceOf(Indeterminate.class);
    host.advance(60_000);
    assertThat(longTimeout).isNotDone();
  }

  @Test
  void cancelledUnsentCommandIsNeverSent() {
    Session session = open(7);
    replicas.refuseAll(RefusalCode.NOT_LEADER);
    CompletableFuture<Receipt> cancelled = session.submit(bytes("a"));
    CompletableFuture<Receipt> wanted = session.submit(bytes("b"));
    cancelled.cancel(false);
    replicas.refuseAll(null);
    host.advance(300);
    ReceivedRequest sent = replicas.takeAll().getFirst();
    assertThat(sent.payload()).isEqualTo("b");
    assertThat(sent.acknowledgedBelow())
        .as("the abandoned sequence number is skipped")
        .isEqualTo(2);
    sent.reply("B");
    assertThat(wanted).isCompleted();
  }

  @Test
  void cancelledInFlightCommandIsStillResent() {
    Session session = open(7);
    CompletableFuture<Receipt> cancelled = session.submit(bytes("a"));
    session.submit(bytes("b"));
    cancelled.cancel(false);
    replicas.at("n1").take().forEach(call -> call.reject(RefusalCode.INDETERMINATE, null));
    host.advance(300);
    assertThat(replicas.takeAll()).extracting(ReceivedRequest::payload).containsExactly("a", "b");
  }

  @Test
  void sessionCloseFailsUnsentCommandAsNotApplied() {
    Session session = open(7);
    CompletableFuture<Receipt> sent = session.submit(bytes("a"));
    replicas.at("n1").takeOne().reject(RefusalCode.INDETERMINATE, null);
    CompletableFuture<Receipt> waits = session.submit(bytes("b"));
    session.close();
    assertThatThrownBy(sent::join).hasCauseInstanceOf(Indeterminate.class);
    assertThatThrownBy(waits::join).hasCauseInstanceOf(Closed.class);
  }

  // If the caller cancels the open request, the client must close the session. Otherwise it would
  // keep the unused session alive forever.
  @Test
  void sessionIsClosedIfOpenWasCancelled() {
    CompletableFuture<Session> session = client.openSession();
    ReceivedRequest opening = replicas.at("n1").takeOne();
    session.cancel(false);
    opening.replyWithSession(7, Duration.ofHours(1).toNanos());
    ReceivedRequest closing = replicas.at("n1").takeOne();
    assertThat(closing.kind()).isEqualTo(CommandKind.CLOSE_SESSION);
    assertThat(closing.session()).isEqualTo(7);
  }

  @Test
  void acknowledgesOnlyContiguousResponses() {
    Session session = open(7);
    session.submit(bytes("a"));
    session.submit(bytes("b"));
    List<ReceivedRequest> arrived = replicas.at("n1").take();
    arrived.get(1).reply("B");
    session.submit(bytes("c"));
    assertThat(replicas.at("n1").takeOne().acknowledgedBelow()).isEqualTo(1);
    arrived.get(0).reply("A");
    session.submit(bytes("d"));
    assertThat(replicas.at("n1").takeOne().acknowledgedBelow()).isEqualTo(3);
  }

  @Test
  void batchLargerThanWindowIsSentInOrder() {
    Session session = open(7);
    List<byte[]> commands = IntStream.rangeClosed(1, 1030).mapToObj(i -> bytes("c" + i)).toList();
    List<CompletableFuture<Receipt>> answers = session.submitAll(commands);
    List<ReceivedRequest> arrived = replicas.at("n1").take();
    assertThat(arrived).hasSize(1024);
    assertThatThrownBy(session.submit(bytes("x"))::join).hasCauseInstanceOf(Overloaded.class);

    // Cancel a queued command, which has not been assigned a sequence number yet.
    answers.get(1025).cancel(false);
    arrived.get(1).reply("");
    assertThat(replicas.at("n1").take()).isEmpty();
    arrived.get(0).reply("");
    assertThat(replicas.at("n1").take())
        .extracting(ReceivedRequest::payload)
        .containsExactly("c1025", "c1027");
    host.advance(30_001);
    assertThatThrownBy(answers.get(2)::join).hasCauseInstanceOf(Indeterminate.class);
    assertThatThrownBy(answers.getLast()::join)
        .hasCauseInstanceOf(Overloaded.class)
        .hasMessageContaining("timed out waiting for earlier commands");
  }

  @Test
  void unsentBatchCommandsAreNotAppliedWhenSessionEnds() {
    List<byte[]> commands = Collections.nCopies(1025, bytes("c"));
    Session closed = open(7);
    List<CompletableFuture<Receipt>> answers = closed.submitAll(commands);
    closed.close();
    assertThatThrownBy(answers.getFirst()::join).hasCauseInstanceOf(Indeterminate.class);
    assertThatThrownBy(answers.getLast()::join).hasCauseInstanceOf(Closed.class);
    assertThatThrownBy(closed.submitAll(commands).getFirst()::join)
        .hasCauseInstanceOf(Closed.class);
    replicas.takeAll();

    answers = open(8).submitAll(commands);
    replicas.at("n1").take().getFirst().reject(RefusalCode.SESSION_EXPIRED, null);
    assertThatThrownBy(answers.getLast()::join).hasCauseInstanceOf(SessionExpired.class);
  }

  @Test
  void commandIsSentAfterTicketIsStored() {
    Session session = open(7);
    List<byte[]> tickets = new ArrayList<>();
    CompletableFuture<Receipt> answer =
        session.submitRepeatable(
            bytes("a"),
            ticket -> {
              session.submit(bytes("b"));
              assertThat(replicas.takeAll()).isEmpty();
              tickets.add(ticket);
            });
    List<ReceivedRequest> arrived = replicas.at("n1").take();
    assertThat(arrived).extracting(ReceivedRequest::payload).containsExactly("a", "b");
    assertThat(RetryTicket.decode(tickets.getFirst()).sequence()).isEqualTo(1);
    arrived.getFirst().reply("A");
    assertThat(answer).isCompleted();
  }

  @Test
  void commandIsNotSentIfStoringTicketFails() {
    Session session = open(7);
    assertThatThrownBy(() ->
            session.submitRepeatable(
                bytes("a"),
                ticket -> {
                  throw new IllegalStateException("the disk is full");
                }))
        .hasMessage("the disk is full");
    session.submit(bytes("b"));
    ReceivedRequest next = replicas.at("n1").takeOne();
    assertThat(next.payload()).isEqualTo("b");
    assertThat(next.acknowledgedBelow())
        .as("the abandoned sequence number is skipped")
        .isEqualTo(2);
  }

  @Test
  void ticketResubmitsCommandInOriginalSession() {
    Session session = open(7);
    List<byte[]> tickets = new ArrayList<>();
    session.submitRepeatable(bytes("a"), tickets::add);
    ReceivedRequest first = replicas.at("n1").takeOne();

    CompletableFuture<Receipt> again = client.repeat(tickets.getFirst());
    ReceivedRequest opening = replicas.at("n1").takeOne();
    assertThat(opening.kind()).isEqualTo(CommandKind.OPEN_SESSION);
    opening.replyWithSession(7, Duration.ofHours(1).toNanos());
    ReceivedRequest repeated = replicas.at("n1").takeOne();
    assertThat(List.of(repeated.session(), repeated.sequence(), repeated.payload()))
        .isEqualTo(List.of(first.session(), first.sequence(), first.payload()));
    // Reject the retry as if an earlier command of the session had not arrived yet.
    repeated.reject(RefusalCode.OUT_OF_ORDER, null);
    host.advance(300);
    replicas.at("n1").takeOne().reply("A");
    assertThat(again.join().result()).isEqualTo(bytes("A"));
  }

  @Test
  void ticketRetryEventuallySkipsMissingPredecessors() {
    Session session = open(7);
    session.submit(bytes("a"));
    List<byte[]> tickets = new ArrayList<>();
    session.submitRepeatable(bytes("b"), tickets::add);
    session.close(); // Closing the session stops all retries.
    replicas.at("n1").take().getLast().reject(RefusalCode.SESSION_EXPIRED, null);
    CompletableFuture<Receipt> again = client.repeat(tickets.getFirst());
    replicas.at("n1").takeOne().replyWithSession(7, Duration.ofHours(1).toNanos());
    for (int i = 0; i < CommandResubmission.REFUSALS_MAX; i++) {
      ReceivedRequest waits = replicas.at("n1").takeOne();
      assertThat(waits.acknowledgedBelow()).isEqualTo(1);
      waits.reject(RefusalCode.OUT_OF_ORDER, null);
      host.advance(400);
    }
    ReceivedRequest last = replicas.at("n1").takeOne();
    assertThat(last.acknowledgedBelow())
        .as("the abandoned sequence number is skipped")
        .isEqualTo(2);
    last.reply("B");
    assertThat(again).isCompleted();
  }

  /** A rejected retry does not reveal the outcome of the original attempt. */
  @Test
  void failedTicketRetryIsIndeterminate() {
    List<byte[]> tickets = new ArrayList<>();
    open(7).submitRepeatable(bytes("a"), tickets::add);
    replicas.takeAll();
    for (RefusalCode code :
        List.of(RefusalCode.SESSION_EXPIRED, RefusalCode.TOO_LARGE, RefusalCode.STALE_SEQUENCE)) {
      CompletableFuture<Receipt> again = client.repeat(tickets.getFirst());
      replicas.at("n1").takeOne().replyWithSession(7, Duration.ofHours(1).toNanos());
      replicas.at("n1").takeOne().reject(code, null);
      assertThatThrownBy(again::join)
          .hasCauseInstanceOf(Indeterminate.class)
          .hasMessageContaining("the outcome of the command is unknown: ");
    }
    CompletableFuture<Receipt> elsewhere = client.repeat(tickets.getFirst());
    replicas.at("n1").takeOne().replyWithSession(9, Duration.ofHours(1).toNanos());
    assertThat(replicas.at("n1").takeOne())
        .extracting(ReceivedRequest::kind, ReceivedRequest::session)
        .containsExactly(CommandKind.CLOSE_SESSION, 9L);
    assertThatThrownBy(elsewhere::join).hasMessageContaining("session 7 has expired or was closed");

    client.close();
    assertThatThrownBy(client.repeat(tickets.getFirst())::join)
        .hasCauseInstanceOf(Indeterminate.class);
  }

  @Test
  void followsLeaderHintImmediately() {
    Session session = open(7);
    CompletableFuture<Receipt> receipt = session.submit(bytes("a"));
    replicas.at("n1").takeOne().reject(RefusalCode.NOT_LEADER, NodeId.of("n3"));
    host.advance(1);
    replicas.at("n3").takeOne().reply("A");
    assertThat(receipt).isCompleted();
  }

  @Test
  void resendsWindowInOrderAfterDisconnect() {
    Session session = open(7);
    CompletableFuture<Receipt> first = session.submit(bytes("a"));
    CompletableFuture<Receipt> second = session.submit(bytes("b"));
    List<ReceivedRequest> lost = replicas.at("n1").take();
    lost.get(0).reject(RefusalCode.INDETERMINATE, null);
    lost.get(1).reject(RefusalCode.INDETERMINATE, null);
    host.advance(300);
    List<ReceivedRequest> again = replicas.at("n2").take();
    assertThat(again).extracting(ReceivedRequest::sequence).containsExactly(1L, 2L);
    again.forEach(call -> call.reply("x"));
    assertThat(first).isCompleted();
    assertThat(second).isCompleted();
  }

  @Test
  void overloadResendsOneRefusedCommandAndNoneThatTheLeaderHolds() {
    Session session = open(7);
    session.submitAll(List.of(bytes("a"), bytes("b"), bytes("c")));
    List<ReceivedRequest> arrived = replicas.at("n1").take();
    arrived.get(1).reject(RefusalCode.OVERLOADED, null);
    arrived.get(2).reject(RefusalCode.OVERLOADED, null);
    host.advance(200);
    assertThat(replicas.at("n1").take()).isEmpty();

    arrived.get(0).reply("");
    host.advance(1);
    assertThat(replicas.at("n1").take()).extracting(ReceivedRequest::sequence).containsExactly(2L);
  }

  @Test
  void cancelledCallFreesItsPlaceForAWaitingOne() {
    var refused = client.submitIdempotent(bytes("a"));
    var cancelled = client.submitIdempotent(bytes("b"));
    replicas.at("n1").take().getFirst().reject(RefusalCode.OVERLOADED, null);
    host.advance(300);
    assertThat(replicas.at("n1").take()).isEmpty();

    cancelled.cancel(false);
    host.advance(2500);
    replicas.at("n1").takeOne().reply("");
    assertThat(refused).isCompleted();
  }

  @Test
  void bytesInFlightGrowToTheirLimitAndStartAgainAfterATimeout() {
    Session session = open(7);
    session.submitAll(Collections.nCopies(40, new byte[1 << 20]));
    for (int expected : List.of(1, 2, 4, 8, 8)) {
      List<ReceivedRequest> arrived = replicas.at("n1").take();
      assertThat(arrived.size()).isEqualTo(expected);
      arrived.forEach(call -> call.reply(""));
    }
    host.advance(4_500);
    assertThat(
            replicas.at("n2").take().stream()
                .filter(call -> call.kind() == CommandKind.SESSION)
                .map(ReceivedRequest::sequence))
        .containsExactly(24L);
  }

  @Test
  void refusedLargeCommandIsResentAfterALongerPause() {
    open(7).submit(new byte[500_000]);
    replicas.at("n1").takeOne().reject(RefusalCode.OVERLOADED, null);
    host.advance(450);
    assertThat(replicas.at("n1").take().size()).isZero();
    host.advance(100);
    assertThat(replicas.at("n1").takeOne().sequence()).isOne();
  }

  @Test
  void sessionIsRenewedWhileItsCommandsAreRefused() {
    open(7, new SessionOptions(SessionOptions.Order.SUBMISSION, Duration.ofSeconds(3)))
        .submit(bytes("put"));
    assertThat(refusePuts(2_900))
        .extracting(ReceivedRequest::kind)
        .containsExactly(CommandKind.KEEP_ALIVE, CommandKind.KEEP_ALIVE);
  }

  @Test // On a full disk, only a command that frees space is accepted.
  void refusedCommandsDoNotBlockAnUnorderedSession() {
    Session session = open(7, new SessionOptions(SessionOptions.Order.NONE, Duration.ofHours(1)));
    session.submit(bytes("put"));
    refusePuts(100);
    var delete = session.submit(bytes("delete"));
    refusePuts(3_000);
    assertThat(delete).isCompleted();
  }

  @Test
  void refusedCommandsDoNotBlockIdempotentOnes() {
    client.submitIdempotent(bytes("last one that fits"));
    client.submitIdempotent(bytes("put"));
    refusePuts(100);
    var delete = client.submitIdempotent(bytes("delete"));
    refusePuts(3_000);
    assertThat(delete).isCompleted();
  }

  /** Refuses each "put" for the given time. Answers and returns the other requests. */
  private List<ReceivedRequest> refusePuts(int millis) {
    List<ReceivedRequest> answered = new ArrayList<>();
    for (int i = 0; i < millis; i++) {
      for (ReceivedRequest call : replicas.at("n1").take()) {
        if (call.payload().equals("put")) {
          call.reject(RefusalCode.OVERLOADED, null);
        } else {
          call.reply("");
          answered.add(call);
        }
      }
      host.advance(1);
    }
    return answered;
  }

  @Test
  void commandAboveInFlightLimitIsSentAlone() {
    Session session = open(7);
    session.submit(new byte[(int) SendWindow.SENT_BYTES_MAX + 1]);
    session.submit(bytes("b"));
    replicas.at("n1").takeOne().reply("");
    assertThat(replicas.at("n1").takeOne().payload()).isEqualTo("b");
  }

  @Test
  void commandsAfterGapWaitForEarlierResponses() {
    Session session = open(7);
    session.submit(bytes("a"));
    session.submit(bytes("large"));
    List<ReceivedRequest> arrived = replicas.at("n1").take();
    arrived.get(1).reject(RefusalCode.TOO_LARGE, null);
    host.advance(5);
    replicas.at("n1").take(); // Discard the retry of the first command.
    session.submit(bytes("c"));
    assertThat(replicas.at("n1").take()).isEmpty();
    arrived.get(0).reply("");
    assertThat(replicas.at("n1").takeOne().acknowledgedBelow()).isEqualTo(3);
  }

  @Test
  void failsOverFromUnresponsiveReplica() {
    Session session = open(7);
    CompletableFuture<Receipt> receipt = session.submit(bytes("a"));
    ReceivedRequest silent = replicas.at("n1").takeOne();
    host.advance(2600);
    replicas.at("n2").takeOne().reply("A");
    assertThat(receipt).isCompleted();
    silent.reply("late"); // The slow replica sends a duplicate response.
    assertThat(receipt.join().result()).isEqualTo(bytes("A"));
  }

  /**
   * A failed machine does not close its connections, so the client must probe the other replicas.
   */
  @Test
  void probesOtherReplicasWhileLeaderIsUnresponsive() {
    Session session = open(7);
    CompletableFuture<Receipt> receipt = session.submit(bytes("a"));
    CompletableFuture<byte[]> read = client.read(bytes("q"), ReadConsistency.LINEARIZABLE);
    assertThat(replicas.at("n1").take()).hasSize(2);
    host.advance(300);
    replicas.at("n2").probes.get(0).reject(RefusalCode.NOT_LEADER, NodeId.of("n1"));
    host.advance(100);
    assertThat(replicas.takeAll()).as("no resend while the leader hint is unchanged").isEmpty();
    replicas.at("n2").probes.get(0).reject(RefusalCode.NOT_LEADER, NodeId.of("n3"));
    host.advance(300);
    List<ReceivedRequest> again = replicas.at("n3").take();
    assertThat(again).extracting(ReceivedRequest::payload).containsExactlyInAnyOrder("a", "read q");
    again.forEach(each -> each.reply("A"));
    assertThat(receipt).isCompleted();
    assertThat(read).isCompleted();
    assertThat(replicas.at("n1").take()).isEmpty();
  }

  @Test
  void doesNotProbeWhileLeaderResponds() {
    Session session = open(7);
    for (int i = 0; i < 20; i++) {
      session.submit(bytes("a"));
      host.advance(200);
      replicas.at("n1").takeOne().reply("A");
    }
    assertThat(replicas.at("n2").probes).isEmpty();
  }

  @Test
  void largeCommandsExtendAttemptTimeout() {
    Session session = open(7);
    session.submit(new byte[8 << 20]);
    host.advance(3_500);
    assertThat(replicas.at("n2").take()).isEmpty();
    host.advance(1_100);
    assertThat(replicas.at("n2").take()).hasSize(1);
  }

  @Test
  void possiblyAppliedCommandIsIndeterminateAndStillRetried() {
    Session session = open(7);
    CompletableFuture<Receipt> receipt = session.submit(bytes("a"));
    replicas.at("n1").takeOne().reject(RefusalCode.INDETERMINATE, null);
    replicas.refuseAll(RefusalCode.NOT_LEADER);
    host.advance(31_000);
    assertThatThrownBy(receipt::join).hasCauseInstanceOf(Indeterminate.class);
    replicas.refuseAll(null);
    host.advance(500);
    assertThat(replicas.takeAll()).extracting(ReceivedRequest::sequence).contains(1L);
  }

  @Test
  void rejectedCommandFailsAsNotAppliedAndIsNotResent() {
    Session session = open(7);
    replicas.refuseAll(RefusalCode.NOT_LEADER);
    CompletableFuture<Receipt> receipt = session.submit(bytes("a"));
    host.advance(31_000);
    assertThatThrownBy(receipt::join).hasCauseInstanceOf(NotLeader.class);
    replicas.refuseAll(null);
    session.submit(bytes("b"));
    host.advance(500);
    ReceivedRequest next = replicas.takeAll().get(0);
    assertThat(next.payload()).isEqualTo("b");
    assertThat(next.acknowledgedBelow())
        .as("the abandoned sequence number is skipped")
        .isEqualTo(2);
  }

  @Test
  void oversizedCommandDoesNotBlockLaterCommands() {
    Session session = open(7);
    CompletableFuture<Receipt> large = session.submit(bytes("large"));
    CompletableFuture<Receipt> small = session.submit(bytes("small"));
    List<ReceivedRequest> arrived = replicas.at("n1").take();
    arrived.get(0).reject(RefusalCode.TOO_LARGE, null);
    arrived.get(1).reject(RefusalCode.OUT_OF_ORDER, null);
    host.advance(5);
    assertThatThrownBy(large::join).hasCauseInstanceOf(CommandTooLarge.class);
    ReceivedRequest again = replicas.at("n1").takeOne();
    assertThat(again.sequence()).isEqualTo(2);
    assertThat(again.acknowledgedBelow()).isEqualTo(2);
    again.reply("ok");
    assertThat(small).isCompleted();
  }

  @Test
  void sessionExpiryReportsOutcomePerCommand() {
    Session session = open(7);
    CompletableFuture<Receipt> first = session.submit(bytes("a"));
    CompletableFuture<Receipt> second = session.submit(bytes("b"));
    replicas.at("n1").take().get(0).reject(RefusalCode.SESSION_EXPIRED, null);
    assertThatThrownBy(first::join).hasCauseInstanceOf(SessionExpired.class);
    assertThatThrownBy(second::join).hasCauseInstanceOf(Indeterminate.class);
    assertThatThrownBy(() -> session.submit(bytes("c")).join())
        .hasCauseInstanceOf(SessionExpired.class);
  }

  @Test
  void stateMachineFailureCountsAsApplied() {
    Session session = open(7);
    CompletableFuture<Receipt> receipt = session.submit(bytes("a"));
    replicas.at("n1").takeOne().reject(RefusalCode.COMMAND_FAILED, null);
    assertThatThrownBy(receipt::join)
        .hasCauseInstanceOf(CommandFailed.class)
        .extracting(failure -> ((ConsensusException) failure.getCause()).outcome())
        .isEqualTo(ConsensusException.Outcome.APPLIED);
  }

  @Test
  void windowIsBounded() {
    Session session = open(7);
    for (int i = 0; i < 1024; i++) {
      session.submit(bytes("x"));
    }
    assertThatThrownBy(() -> session.submit(bytes("one too many")).join())
        .hasCauseInstanceOf(Overloaded.class);
  }

  @Test
  void idleSessionSendsKeepAlives() {
    open(7, new SessionOptions(SessionOptions.Order.SUBMISSION, Duration.ofSeconds(3)));
    host.advance(1_100);
    assertThat(replicas.at("n1").takeOne().kind()).isEqualTo(CommandKind.KEEP_ALIVE);
  }

  @Test // The open-session response contains the group's default timeout.
  void keepAliveIntervalFollowsGroupDefaultTimeout() {
    CompletableFuture<Session> session = client.openSession(SessionOptions.DEFAULT);
    replicas.at("n1").takeOne().replyWithSession(7, Duration.ofSeconds(6).toNanos());
    assertThat(session).isCompleted();
    host.advance(1_900);
    assertThat(replicas.at("n1").take()).isEmpty();
    host.advance(200);
    assertThat(replicas.at("n1").takeOne().kind()).isEqualTo(CommandKind.KEEP_ALIVE);
  }

  @Test // Without backoff, retries can grow the log faster than it is applied.
  void retriesBackOffWhenGroupIsSlow() {
    Session session = open(7);
    session.submit(bytes("a"));
    client.submitIdempotent(bytes("plain"));
    host.advance(29_000);

    List<ReceivedRequest> sent = replicas.takeAll();
    // Without backoff, the command would be resent every 2 s, or 14 times in total.
    assertThat(sent.stream().filter(call -> call.payload().equals("a"))).hasSizeBetween(3, 6);
    assertThat(sent.stream().filter(call -> call.payload().equals("plain"))).hasSizeBetween(3, 5);
  }

  @Test
  void slowClientFollowsARedirectThatTakesLongerThanTheFirstAttempt() {
    CompletableFuture<Receipt> receipt = client.submitIdempotent(bytes("a"));
    host.advance(3_000);
    replicas.at("n1").takeOne().reject(RefusalCode.NOT_LEADER, NodeId.of("n3"));
    host.advance(2_000);
    replicas.at("n2").takeOne().reject(RefusalCode.NOT_LEADER, NodeId.of("n3"));
    host.advance(1);

    replicas.at("n3").takeOne().reply("A");
    assertThat(receipt).isCompleted();
  }

  @Test
  void callThatEndsDuringARetryLeavesTheHungReplica() {
    CompletableFuture<Receipt> receipt = client.submitIdempotent(bytes("a"));
    host.advance(3_000);
    receipt.cancel(false);
    host.advance(2_500);
    assertThat(replicas.at("n2").take()).hasSize(1);

    client.submitIdempotent(bytes("b"));

    assertThat(replicas.at("n3").takeOne().payload()).isEqualTo("b");
  }

  @Test
  void atMostOneKeepAliveIsInFlight() {
    open(7, new SessionOptions(SessionOptions.Order.SUBMISSION, Duration.ofSeconds(3)));
    host.advance(29_000);
    // Sending a new keep-alive every second would produce 29 requests, not counting retries.
    assertThat(replicas.takeAll()).hasSizeBetween(2, 5);
  }

  @Test
  void sessionLimitFailsWithoutRetry() {
    CompletableFuture<Session> session = client.openSession(SessionOptions.DEFAULT);
    replicas.at("n1").takeOne().reject(RefusalCode.SESSION_LIMIT, null);
    assertThatThrownBy(session::join)
        .hasCauseInstanceOf(TooManySessions.class)
        .extracting(failure -> ((ConsensusException) failure.getCause()).outcome())
        .isEqualTo(ConsensusException.Outcome.NOT_APPLIED);
    host.advance(5_000);
    assertThat(replicas.takeAll()).isEmpty();
  }

  @Test
  void readsAreRetriedAtTheLeader() {
    CompletableFuture<byte[]> answer = client.read(bytes("q"), ReadConsistency.LINEARIZABLE);
    replicas.at("n1").takeOne().reject(RefusalCode.NOT_LEADER, NodeId.of("n2"));
    host.advance(1);
    replicas.at("n2").takeOne().reply("42");
    assertThat(answer.join()).isEqualTo(bytes("42"));
  }

  @Test
  void unsupportedReadFailsImmediately() {
    CompletableFuture<byte[]> answer = client.read(bytes("q"), ReadConsistency.LEASE);
    replicas.at("n1").takeOne().reject(RefusalCode.UNSUPPORTED, null);
    assertThat(answer).isCompletedExceptionally();
  }

  @Test
  void closeFailsInFlightCommandsAsIndeterminate() {
    Session session = open(7);
    CompletableFuture<Receipt> receipt = session.submit(bytes("a"));
    client.close();
    assertThatThrownBy(receipt::join).hasCauseInstanceOf(Indeterminate.class);
    assertThatThrownBy(() -> client.read(bytes("q"), ReadConsistency.LINEARIZABLE).join())
        .isInstanceOf(CompletionException.class)
        .hasCauseInstanceOf(Closed.class);
  }

  @Test
  void idleClientRefreshesMembership() {
    assertThat(client.turn(host.now())).isEqualTo(Long.MAX_VALUE);
    replicas.followNanos = host.now().monotonicNanos() + 5_000;
    assertThat(client.turn(host.now())).isEqualTo(replicas.followNanos);
  }

  private Session open(long id) {
    return open(id, SessionOptions.DEFAULT);
  }

  private Session open(long id, SessionOptions options) {
    CompletableFuture<Session> session = client.openSession(options);
    boolean chosen = !options.expireAfter().equals(SessionOptions.GROUP_EXPIRY);
    Duration expiry = chosen ? options.expireAfter() : Duration.ofHours(1);
    replicas.at("n1").takeOne().replyWithSession(id, expiry.toNanos());
    return session.join();
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }
}
