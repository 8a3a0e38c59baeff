// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.Receipt;
import io.quorate.api.Session;
import io.quorate.api.error.Closed;
import io.quorate.api.error.ConsensusException;
import io.quorate.api.error.ConsensusException.Outcome;
import io.quorate.api.error.Indeterminate;
import io.quorate.api.error.Overloaded;
import io.quorate.api.error.TooManySessions;
import io.quorate.core.client.FakeReplicas.ReceivedRequest;
import io.quorate.core.log.CommandKind;
import io.quorate.core.protocol.RefusalCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the managed session, and how sessions leave the client and the group. */
class SessionLifecycleTest {
  private static final long TTL_NANOS = Duration.ofSeconds(30).toNanos();
  private static final ClientOptions OPTIONS =
      ClientOptions.DEFAULT.withCallbacks(ClientOptions.DIRECT);

  private final ManualActorHost host = new ManualActorHost();
  private final FakeReplicas replicas = new FakeReplicas("n1");
  private final FakeReplicas.FakeGateway leader = replicas.at("n1");
  private final List<Runnable> cleaners = new ArrayList<>();
  private final List<CompletableFuture<?>> awaited = new ArrayList<>();
  private final LogClient client =
      LogClient.start(replicas, host, host, OPTIONS, new SplittableRandom(1), new FakePlatform());

  private final class FakePlatform implements ClientPlatform {
    @Override
    public Session track(Session session, Runnable onUnreachable) {
      cleaners.add(onUnreachable);
      return session;
    }

    @Override
    public void awaitBriefly(List<CompletableFuture<?>> calls) {
      calls.stream().filter(call -> !call.isDone()).forEach(awaited::add);
    }
  }

  @Test
  void commandsThatWereNotAppliedMoveToNewSessionInOrder() {
    var answers = List.of(submit("a"), submit("b"));
    List<ReceivedRequest> old = grantSession(7);
    old.get(0).reject(RefusalCode.SESSION_EXPIRED, null);
    submit("c");
    List<ReceivedRequest> moved = grantSession(8);
    old.get(1).reject(RefusalCode.SESSION_EXPIRED, null);

    assertThat(moved)
        .extracting(each -> each.session() + each.payload() + each.sequence())
        .containsExactly("8a1", "8b2", "8c3");
    moved.forEach(each -> each.reply("done"));
    assertThat(answers).allSatisfy(each -> assertThat(each).isCompleted());
  }

  @ParameterizedTest
  @EnumSource(names = {"INDETERMINATE", "NOT_COMMITTED"})
  void commandThatMayHaveBeenAppliedNeverMoves(RefusalCode firstResponse) {
    var unknown = submit("a");
    grantSession(7).getFirst().reject(firstResponse, null);
    submit("b");
    host.advance(100);
    leader.take().forEach(each -> each.reject(RefusalCode.SESSION_EXPIRED, null));

    assertThat(unknown.exceptionNow()).isInstanceOf(Indeterminate.class);
    assertThat(grantSession(8)).extracting(ReceivedRequest::payload).containsExactly("b");
  }

  @Test
  void timeoutsOfUnsentCommandsDoNotPostponeAResend() {
    submit("lost");
    grantSession(7).getFirst().reject(RefusalCode.INDETERMINATE, null);
    var skipped = client.submit(new byte[1], Duration.ofMillis(1));
    host.advance(1);
    host.advance(100);
    assertThat(skipped).isCompletedExceptionally();
    assertThat(leader.takeOne().payload()).isEqualTo("lost");

    for (int i = 0; i < 6; i++) {
      var _ = client.submit(new byte[1], Duration.ofMillis(400));
      host.advance(500);
    }

    assertThat(leader.take()).extracting(ReceivedRequest::payload).contains("lost");
  }

  @Test
  void newRetryTicketsDoNotPostponeAResend() {
    var opened = client.openSession();
    grantSession(7);
    var _ = opened.join().submit("lost".getBytes(UTF_8));
    leader.takeOne();

    for (int i = 0; i < 6; i++) {
      var _ = opened.join().submitRepeatable(new byte[1], ticket -> {});
      host.advance(500);
    }

    assertThat(leader.take()).extracting(ReceivedRequest::payload).contains("lost");
  }

  @Test
  void refusalProvesNothingAboutEarlierCommands() {
    var unknown = submit("a");
    submit("b");
    grantSession(7).getLast().reject(RefusalCode.SESSION_EXPIRED, null);

    assertThat(unknown.exceptionNow()).isInstanceOf(Indeterminate.class);
    assertThat(grantSession(8)).extracting(ReceivedRequest::payload).containsExactly("b");
  }

  @Test
  void eachCommandKeepsItsTimeoutDuringOutage() {
    var slow = client.submit("slow".getBytes(UTF_8), Duration.ofMinutes(1));
    var quick = client.submit(new byte[0], Duration.ofSeconds(1));
    submit("cancelled").cancel(false);
    host.advance(1_000);
    assertThat(((ConsensusException) quick.exceptionNow()).outcome())
        .isEqualTo(Outcome.NOT_APPLIED);

    host.advance(30_000);
    List<ReceivedRequest> opens = leader.take();
    assertThat(opens).extracting(ReceivedRequest::payload).containsOnly(opens.get(0).payload());
    opens.forEach(each -> each.replyWithSession(7, TTL_NANOS));
    leader.takeOne().reply("done");
    assertThat(slow).isCompleted();
  }

  @Test
  void fullSessionTableFailsOnlyWaitingCommands() {
    var refused = submit("a");
    host.advance(1);
    leader.takeOne().reject(RefusalCode.SESSION_LIMIT, null);
    assertThat(refused.exceptionNow()).isInstanceOf(TooManySessions.class);

    submit("b");
    assertThat(grantSession(7)).extracting(ReceivedRequest::payload).containsExactly("b");
  }

  @Test
  void commandsBeyondWindowWaitInBoundedQueue() {
    submit("first");
    grantSession(7);
    for (int i = 2; i < OPTIONS.windowMax() + ManagedSession.WAITING_MAX; i++) {
      submit("more");
    }
    var last = client.submit(new byte[0], Duration.ofMillis(5));
    assertThat(last).isNotDone();
    assertThat(submit("too many").exceptionNow()).isInstanceOf(Overloaded.class);
    host.advance(5);
    assertThat(last.exceptionNow()).isInstanceOf(Overloaded.class);
  }

  @Test
  void idleManagedSessionIsClosedAndReplacedOnDemand() {
    submit("a");
    grantSession(7).getFirst().reply("done");
    host.advance(10_000);
    take(CommandKind.CLOSE_SESSION).reply("");
    assertThat(client.turn(host.now())).isEqualTo(Long.MAX_VALUE);

    submit("b");
    assertThat(grantSession(8)).extracting(ReceivedRequest::session).containsExactly(8L);
  }

  @Test
  void clientCloseWaitsForClosedSessions() {
    var sent = submit("a");
    grantSession(7);
    open(8).close();
    client.close();

    assertThat(leader.take()).extracting(ReceivedRequest::session).containsExactly(8L, 7L);
    assertThat(awaited).hasSize(2);
    assertThat(sent.exceptionNow()).isInstanceOf(Indeterminate.class);
    assertThat(submit("b").exceptionNow()).isInstanceOf(Closed.class);
  }

  @Test
  void clientCloseFailsCommandThatHasNoSession() {
    var unsent = submit("a");
    host.advance(1);
    client.close();
    assertThat(unsent.exceptionNow()).isInstanceOf(Closed.class);
  }

  @Test
  void closeRequestIsRetried() {
    open(7).close();
    take(CommandKind.CLOSE_SESSION).reject(RefusalCode.NOT_LEADER, null);
    host.advance(100);
    take(CommandKind.CLOSE_SESSION);
  }

  @Test
  void droppedSessionIsClosedAfterItsLastCommand() {
    var answer = open(7).submit(new byte[0]);
    cleaners.forEach(Runnable::run);
    host.advance(100);
    take(CommandKind.SESSION).reply("done");
    host.advance(250);
    take(CommandKind.CLOSE_SESSION);
    assertThat(answer).isCompleted();
  }

  @Test
  void droppedSessionWithTicketIsLeftToExpire() {
    open(7).submitRepeatable(new byte[0], ticket -> {});
    take(CommandKind.SESSION).reply("done");
    cleaners.forEach(Runnable::run);
    host.advance(30_000);
    assertThat(leader.take()).isEmpty();
  }

  @Test
  void unusedSessionIsNotVisited() {
    Session session = open(7);
    long keepAliveDue = host.now().monotonicNanos() + TTL_NANOS / 3;
    host.advance(2_000);
    assertThat(client.turn(host.now())).isEqualTo(keepAliveDue);

    session.submit(new byte[0]);
    assertThat(client.turn(host.now())).isLessThan(keepAliveDue);
  }

  private CompletableFuture<Receipt> submit(String command) {
    return client.submit(command.getBytes(UTF_8));
  }

  private Session open(long id) {
    var session = client.openSession();
    grantSession(id);
    return session.join();
  }

  /** Answers the open request, and returns the commands that the client then sends. */
  private List<ReceivedRequest> grantSession(long id) {
    host.advance(1);
    take(CommandKind.OPEN_SESSION).replyWithSession(id, TTL_NANOS);
    return leader.take();
  }

  private ReceivedRequest take(CommandKind kind) {
    ReceivedRequest request = leader.takeOne();
    assertThat(request.kind()).isEqualTo(kind);
    return request;
  }
}
