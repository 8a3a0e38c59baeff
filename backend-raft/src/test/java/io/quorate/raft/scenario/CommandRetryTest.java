// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.SessionOptions;
import io.quorate.core.log.CommandKind;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.port.SubmitRequest;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.session.Nonce;
import io.quorate.core.session.OpenSessionCommand;
import io.quorate.raft.RaftConfig;
import io.quorate.raft.world.RaftWorlds;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.scenario.Scenario;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that a retried command is executed once, and normally logged only once. */
final class CommandRetryTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final byte[] OPAQUE_COMMAND = {1, 2, 3};

  /** Records the replies to one request. */
  private static final class RecordingReplySink implements ReplySink {
    private final List<String> replies = new ArrayList<>();
    private byte[] result = {};

    @Override
    public void done(long tag, long index, long epoch, byte[] bytes) {
      replies.add("done " + index + "@" + epoch);
      result = bytes;
    }

    @Override
    public void refused(long tag, Refusal refusal) {
      replies.add(refusal.code() + (refusal.text().isEmpty() ? "" : " " + refusal.text()));
    }
  }

  private final Scenario s = Scenario.of(RaftWorlds.with(RaftConfig.defaults())).seed(7).start();

  private RecordingReplySink send(
      SimNode node, CommandKind kind, long session, long sequence, byte[] payload) {
    RecordingReplySink caller = new RecordingReplySink();
    assertThat(
            node.ask(handler -> {
              handler.submit(
                  SubmitRequest.of(kind, session, sequence, 1, payload), caller, sequence);
              handler.flush();
            }))
        .isTrue();
    return caller;
  }

  private RecordingReplySink send(SimNode node, long session, long sequence) {
    return send(node, CommandKind.SESSION, session, sequence, OPAQUE_COMMAND);
  }

  private String awaitReply(RecordingReplySink caller) {
    s.until(() -> !caller.replies.isEmpty(), TIMEOUT, "a reply arrives");
    assertThat(caller.replies).hasSize(1);
    return caller.replies.get(0);
  }

  private long openSession(SimNode node, SessionOptions options) {
    byte[] request = OpenSessionCommand.encodeRequest(new Nonce(3, 4), options);
    RecordingReplySink caller = send(node, CommandKind.OPEN_SESSION, 0, 0, request);
    assertThat(awaitReply(caller)).startsWith("done ");
    return OpenSessionCommand.decodeResult(caller.result).session();
  }

  private long openSession() {
    return openSession(s.leader(), SessionOptions.DEFAULT);
  }

  private static long retriesAnswered(SimNode node) {
    return node.report().counters().get("retries_answered");
  }

  private static long appliedIndex(SimNode node) {
    return node.report().appliedIndex();
  }

  @Test
  void retryOfAppliedCommandUsesCachedResult() {
    long session = openSession();
    SimNode leader = s.leader();
    String first = awaitReply(send(leader, session, 1));
    long logged = appliedIndex(leader);
    assertThat(awaitReply(send(leader, session, 1))).isEqualTo(first);
    assertThat(awaitReply(send(leader, session, 1))).isEqualTo(first);
    assertThat(appliedIndex(leader)).isEqualTo(logged);
    assertThat(retriesAnswered(leader)).isEqualTo(2);
    s.check();
  }

  /**
   * Regression test: with S3, a candidate may have applied entries that the leader does not know to
   * be stored. It acknowledged one, and a later read on the leader missed that write.
   */
  @Test
  void replicaThatAwaitsAnElectionDoesNotAnswerRetries() {
    long session = openSession();
    assertThat(awaitReply(send(s.leader(), session, 1))).doesNotStartWith("NOT_LEADER");
    s.run(Duration.ofMillis(500));
    SimNode follower = s.follower(1);
    s.crash(s.follower(2));
    s.crash(s.leader());

    // The follower buffers commands for a short time, once it has noticed that the leader is gone.
    List<RecordingReplySink> callers = new ArrayList<>();
    for (int i = 0; i < 1000; i++) {
      callers.add(send(follower, session, 1));
      s.run(Duration.ofMillis(20));
    }

    assertThat(callers).allSatisfy(each -> assertThat(awaitReply(each)).startsWith("NOT_LEADER"));
    assertThat(retriesAnswered(follower)).isZero();
  }

  @Test
  void retryWaitsForCommandInFlight() {
    long session = openSession();
    s.run(Duration.ofSeconds(1)); // The leader records the directory of the last follower.
    SimNode leader = s.leader();
    long logged = appliedIndex(leader);
    s.stallDisk(s.follower(1), Duration.ofMillis(1500));
    s.stallDisk(s.follower(2), Duration.ofMillis(1500));
    List<RecordingReplySink> callers = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      callers.add(send(leader, session, 1));
      callers.add(send(leader, session, 2));
      s.run(Duration.ofMillis(100));
    }
    assertThat(callers).allSatisfy(caller -> assertThat(caller.replies).isEmpty());
    for (int i = 0; i < callers.size(); i++) {
      assertThat(awaitReply(callers.get(i))).isEqualTo(awaitReply(callers.get(i % 2)));
    }
    assertThat(s.leader()).isSameAs(leader);
    assertThat(appliedIndex(leader))
        .as("two commands and the state machine's name")
        .isEqualTo(logged + 3);
    assertThat(retriesAnswered(leader)).isEqualTo(8);
    s.check();
  }

  // A new leader appends the retried command to the log again, but the duplicate is not executed.
  @Test
  void retryOnNewLeaderIsLoggedAgainButExecutedOnce() {
    long session = openSession();
    SimNode old = s.leader();
    String first = awaitReply(send(old, session, 1));
    final long logged = appliedIndex(old);
    RecordingReplySink transfer = new RecordingReplySink();
    old.ask(handler -> handler.admin(new AdminCommand.TransferLeadership(null), transfer, 0));
    SimNode next = s.untilAnotherLeads(TIMEOUT, old);
    s.until(
        () -> appliedIndex(next) == logged,
        TIMEOUT,
        "the new leader has applied the old leader's entries");
    assertThat(awaitReply(send(next, session, 1))).isEqualTo(first);
    assertThat(appliedIndex(next)).isEqualTo(logged + 1);
    assertThat(retriesAnswered(next)).isZero();
    assertThat(awaitReply(send(old, session, 1))).startsWith("NOT_LEADER");
    s.check();
  }

  // When an isolated leader steps down, the first attempt fails as INDETERMINATE. The retry fails
  // with NOT_LEADER, because it was never appended to the log.
  @Test
  void deposedLeaderRedirectsWaitingRetry() {
    long session = openSession();
    SimNode old = s.leader();
    s.isolate(old);
    RecordingReplySink first = send(old, session, 1);
    s.run(Duration.ofMillis(20));
    RecordingReplySink second = send(old, session, 1);
    assertThat(awaitReply(first)).startsWith("INDETERMINATE");
    assertThat(awaitReply(second)).startsWith("NOT_LEADER");
    s.check();
  }

  @Test // An out-of-order command is rejected, and is evaluated again when it is retried.
  void retryOfRejectedCommandIsEvaluatedAgain() {
    long session = openSession();
    SimNode leader = s.leader();
    assertThat(awaitReply(send(leader, session, 2))).startsWith("OUT_OF_ORDER");
    long from = s.world().now();
    assertThat(awaitReply(send(leader, session, 2))).startsWith("OUT_OF_ORDER");
    assertThat(Duration.ofNanos(s.world().now() - from)).isLessThan(Duration.ofMillis(500));
    awaitReply(send(leader, session, 1));
    String second = awaitReply(send(leader, session, 2));
    assertThat(second).doesNotStartWith("OUT_OF_ORDER");
    assertThat(awaitReply(send(leader, session, 2))).isEqualTo(second);
    s.check();
  }

  // A retried command must count as session activity. Otherwise the session of a client that keeps
  // retrying would expire.
  @Test
  void retryKeepsIdleSessionAlive() {
    var options = new SessionOptions(SessionOptions.Order.SUBMISSION, Duration.ofSeconds(3));
    SimNode leader = s.leader();
    long session = openSession(leader, options);
    String first = awaitReply(send(leader, session, 1));
    long logged = appliedIndex(leader);
    for (int i = 0; i < 8; i++) {
      s.run(Duration.ofMillis(1100));
      assertThat(awaitReply(send(leader, session, 1)))
          .as("after %s idle periods", i)
          .isEqualTo(first);
    }
    // This is a lower bound, because the leader may also append session expiry commands.
    assertThat(appliedIndex(leader)).isGreaterThanOrEqualTo(logged + 8);
    assertThat(retriesAnswered(leader)).isZero();
    s.check();
  }
}
