// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.GroupId;
import io.quorate.api.SessionOptions.Order;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.QueryContext;
import io.quorate.core.check.InvariantViolation;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.CommandKind;
import io.quorate.core.log.CorruptEntry;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.protocol.StopReason;
import io.quorate.core.runtime.apply.ScriptedStateMachine;
import io.quorate.core.session.ExpireSessionsCommand;
import io.quorate.core.session.KeepAliveCommand;
import io.quorate.core.session.Nonce;
import io.quorate.core.session.OpenSessionCommand;
import io.quorate.core.session.SessionLimits;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ApplierTest {
  private static final QueryContext NOW = new FixedQueryContext(0);

  /** A query context with a fixed time. */
  record FixedQueryContext(long timeNanos) implements QueryContext {
    @Override
    public long index() {
      return 0;
    }
  }

  private static final GroupId GROUP = GroupId.of("orders");
  private static final SessionLimits LIMITS = new SessionLimits(2, 8, 10_000, 100);
  private static final long TTL = 1_000;

  private final CountingStateMachine machine = new CountingStateMachine();
  private final Applier applier = new Applier(GROUP, machine, LIMITS);
  private final TestLog log = new TestLog();
  private final RecordingReplyHandler replies = new RecordingReplyHandler();

  private void apply() {
    apply(log.seal());
  }

  private void apply(Entry entry) {
    replies.begin();
    applier.apply(entry, replies);
  }

  private long open(long nonce) {
    long index = log.nextIndex();
    log.openSession(nonce, TTL);
    apply();
    return index;
  }

  @Test
  void theStateMachineMayReuseTheArrayOfItsResults() {
    byte[] buffer = new byte[1];
    var reusing =
        new ScriptedStateMachine() {
          @Override
          public byte[] apply(byte[] command, ApplyContext context) {
            return query(command);
          }

          @Override
          public byte[] query(byte[] query) {
            buffer[0] = query[0];
            return buffer;
          }
        };
    Applier own = new Applier(GROUP, reusing, LIMITS);
    long session = log.nextIndex();
    log.openSession(1, TTL);
    log.add(CommandKind.SESSION, session, 1, 1, new byte[] {'a'});
    log.add(CommandKind.SESSION, session, 2, 1, new byte[] {'b'});
    log.add(CommandKind.SESSION, session, 1, 1, new byte[] {'a'});
    own.apply(log.seal(), replies);
    byte[] answer = own.query(new byte[] {'c'}, NOW);
    own.query(new byte[] {'d'}, NOW);

    assertThat(replies.last()).as("the cached result").endsWith(" a");
    assertThat(answer).containsExactly('c');
  }

  @Test
  void sessionlessCommandsAreNotDeduplicated() {
    log.plain("a").plain("a").plain("b");
    apply();
    assertThat(replies.lines).containsExactly("1@1 1", "2@1 2", "3@1 1");
    assertThat(applier.appliedSlot()).isEqualTo(1);
    assertThat(applier.appliedIndex()).isEqualTo(3);
    assertThat(applier.timeFloorNanos()).isEqualTo(1_000_003);
    assertThat(applier.duplicateCount()).isZero();
  }

  @Test // Each command adds one nanosecond, so timestamps are unique.
  void contextProvidesIndexEpochAndTime() {
    log.epoch = 6;
    log.plain("a").plain("context").plain("context");
    apply();
    assertThat(replies.lines.get(1)).isEqualTo("2@6 2 6 1000001");
    assertThat(replies.lines.get(2)).isEqualTo("3@6 3 6 1000002");
    log.plain("context");
    apply();
    assertThat(replies.last()).isEqualTo("4@6 4 6 1000003");
  }

  @Test // Random numbers must not depend on batching or snapshots.
  void randomnessDependsOnlyOnIndex() {
    var other = new CountingStateMachine();
    var alone = new Applier(GROUP, other, LIMITS);
    var batches = new TestLog();
    for (int i = 0; i < 3; i++) {
      log.plain("a");
      batches.plain("a");
      alone.apply(batches.seal(), null);
    }
    // Commands must get the same indexes and timestamps whether they are batched in one entry or
    // spread over three.
    apply();
    assertThat(machine).isEqualTo(other);
  }

  @Test
  void appliesWithoutReplySink() {
    log.plain("a").command(9, 1, 1, "a").plain("throw:x");
    applier.apply(log.seal(), null);
    assertThat(machine.count("a")).isEqualTo(1);
    assertThat(applier.failureCount()).isEqualTo(1);
  }

  @Test
  void openSessionReturnsItsIndexAsId() {
    log.plain("a").plain("b");
    apply();
    long session = open(7);
    assertThat(session).isEqualTo(3);
    assertThat(replies.last()).isEqualTo("3@1 " + RecordingReplyHandler.opened(3, TTL));
    log.epoch = 2;
    open(7);
    assertThat(replies.last())
        .describedAs("a retry returns the original session and position")
        .isEqualTo("3@1 " + RecordingReplyHandler.opened(3, TTL));
    assertThat(applier.sessions().size()).isEqualTo(1);
    assertThat(applier.sessions().has(3)).isTrue();
  }

  @Test
  void duplicateCommandReturnsCachedResult() {
    long session = open(1);
    log.command(session, 1, 1, "a");
    apply();
    log.epoch = 4;
    log.command(session, 1, 1, "a").command(session, 2, 1, "a");
    apply();
    assertThat(replies.lines.subList(1, 4)).containsExactly("2@1 1", "2@1 1", "4@4 2");
    assertThat(machine.count("a")).isEqualTo(2);
    assertThat(applier.duplicateCount()).isEqualTo(1);
  }

  @Test
  void rejectedCommandsConsumeAnIndex() {
    log.command(99, 1, 1, "a").plain("b");
    apply();
    assertThat(replies.lines.get(0)).startsWith("SESSION_EXPIRED session 99");
    assertThat(replies.lines.get(1)).isEqualTo("2@1 1");
    assertThat(machine.count("a")).isZero();
  }

  @Test
  void exceptionIsReplicatedAsResult() {
    long session = open(1);
    log.command(session, 1, 1, "throw:no stock").command(session, 1, 1, "throw:no stock");
    apply();
    String failure = "COMMAND_FAILED java.lang.IllegalStateException: no stock";
    assertThat(replies.lines.subList(1, 3)).containsExactly(failure, failure);
    assertThat(machine.count("throw:no stock")).isEqualTo(1);
    log.plain("throw:" + "x".repeat(5_000));
    apply();
    assertThat(replies.last()).hasSizeLessThan(300).startsWith("COMMAND_FAILED java.lang.Ill");
  }

  @Test
  void bugsAreReportedButRejectionsAreNot() {
    List<String> reported = new ArrayList<>();
    applier.setFailureListener((message, cause) -> reported.add(message));
    log.plain("reject:no seats").plain("throw:bug");
    apply();
    assertThat(reported)
        .containsExactly(
            "command 2 failed in the state machine: java.lang.IllegalStateException: bug");
  }

  @Test
  void storageFailureHaltsWithoutBlamingTheCommand() {
    log.plain("damaged");
    assertThatThrownBy(this::apply)
        .isInstanceOfSatisfying(
            FatalApplyException.class,
            e -> assertThat(e.stopReason()).isEqualTo(StopReason.STORAGE_FAILED))
        .hasMessageContaining("bad block")
        .hasMessageNotContaining("skip");
  }

  @Test
  void oversizedOrNullResultFailsCommand() {
    log.plain("big:100").plain("big:101").plain("null");
    apply();
    assertThat(replies.lines.get(0)).startsWith("1@1 ");
    assertThat(replies.lines.get(1))
        .isEqualTo("COMMAND_FAILED the result has 101 bytes, more than 100");
    assertThat(replies.lines.get(2)).isEqualTo("COMMAND_FAILED the state machine returned null");
  }

  @Test
  void errorReportsCommandAndDisablesApplier() {
    log.plain("a").plain("error");
    Entry fatal = log.seal();
    assertThatThrownBy(() -> applier.apply(fatal, null))
        .isInstanceOf(FatalApplyException.class)
        .hasMessageStartingWith("command 2 (no session, 5 bytes) crashed the state machine")
        .hasCauseInstanceOf(AssertionError.class);
    assertThatThrownBy(() -> applier.apply(fatal, null)).isInstanceOf(InvariantViolation.class);
    assertThatThrownBy(applier::capture).isInstanceOf(InvariantViolation.class);
    assertThatThrownBy(() -> applier.query(new byte[0], NOW))
        .isInstanceOf(InvariantViolation.class);
  }

  @Test
  void sessionRejectionsMapToRefusalCodes() {
    long session = open(1);
    log.command(session, 1, 1, "a")
        .command(session, 3, 1, "a") // Rejected because command 2 is missing.
        .command(session, 2, 2, "a") // Acknowledges the result of command 1.
        .command(session, 1, 1, "a"); // Rejected because it was already acknowledged.
    for (int sequence = 3; sequence <= 10; sequence++) {
      // The last of these commands exceeds the session's limit of 8 unacknowledged commands.
      log.command(session, sequence, 2, "a");
    }
    apply();
    assertThat(replies.lines.get(2)).startsWith("OUT_OF_ORDER command 3 of session 1");
    assertThat(replies.lines.get(4)).startsWith("STALE_SEQUENCE command 1 of session 1");
    assertThat(replies.last()).startsWith("WINDOW_FULL command 10 of session 1");
    open(2);
    open(3);
    assertThat(replies.last())
        .startsWith("SESSION_LIMIT the group has reached its limit of 2 sessions");
  }

  @Test
  void uncacheableResultIsReturnedOnlyOnce() {
    var small = new Applier(GROUP, machine, new SessionLimits(2, 8, 10, 100));
    var request = new OpenSessionCommand(new Nonce(1, 1), Order.NONE, TTL);
    log.add(CommandKind.OPEN_SESSION, request.encode())
        .command(1, 1, 1, "big:11")
        .command(1, 1, 1, "big:11");
    small.apply(log.seal(), replies);
    assertThat(replies.lines.get(1)).isEqualTo("2@1 " + "\0".repeat(11));
    assertThat(replies.lines.get(2)).startsWith("RESULT_DROPPED command 1 of session 1");
    assertThat(machine.count("big:11")).isEqualTo(1);
  }

  @Test
  void closingIsIdempotentAndEndsTheSession() {
    long session = open(1);
    log.add(CommandKind.CLOSE_SESSION, session, 0, 0, new byte[0])
        .add(CommandKind.CLOSE_SESSION, session, 0, 0, new byte[0])
        .command(session, 1, 1, "a");
    apply();
    assertThat(replies.lines.subList(1, 3)).containsExactly("2@1 ", "3@1 ");
    assertThat(replies.last()).startsWith("SESSION_EXPIRED");
  }

  @Test
  void idleSessionsExpireOnlyByConsensusTime() {
    long session = open(1);
    assertThat(applier.sessions().earliestExpiryNanos()).isEqualTo(1_000_000 + TTL);
    log.add(CommandKind.EXPIRE_SESSIONS, ExpireSessionsCommand.encode(Long.MAX_VALUE));
    apply();
    assertThat(replies.last()).isEqualTo("2@1 \0\0\0\0\0\0\0\0");
    log.timeNanos += TTL;
    log.add(CommandKind.EXPIRE_SESSIONS, ExpireSessionsCommand.encode(log.timeNanos));
    log.command(session, 1, 1, "a");
    apply();
    assertThat(replies.lines.get(2)).isEqualTo("3@1 \u0001\0\0\0\0\0\0\0");
    assertThat(replies.last()).startsWith("SESSION_EXPIRED");
  }

  // The leader's view may be stale, so replicas recheck the deadline before expiring a session.
  @Test
  void keepAliveLoggedBeforeExpiryRenewsSession() {
    long session = open(1);
    log.timeNanos += TTL;
    long cutoff = log.timeNanos;
    log.add(CommandKind.KEEP_ALIVE, KeepAliveCommand.encode(new long[] {session, 55}, 2))
        .add(CommandKind.EXPIRE_SESSIONS, ExpireSessionsCommand.encode(cutoff));
    apply();
    assertThat(replies.lines.get(1))
        .describedAs("unknown session ids")
        .isEqualTo("2@1 7\0\0\0\0\0\0\0");
    assertThat(applier.sessions().has(session)).isTrue();
    assertThat(applier.sessions().isKeepAliveDue(session, log.timeNanos)).isFalse();
  }

  @Test
  void takeoverRenewsSessions() {
    long session = open(1);
    log.timeNanos += 100 * TTL;
    log.epoch = 2;
    apply(log.control(EntryKind.TAKEOVER, new byte[0]));
    log.add(CommandKind.EXPIRE_SESSIONS, ExpireSessionsCommand.encode(log.timeNanos));
    apply();
    assertThat(applier.sessions().has(session)).isTrue();
    assertThat(applier.appliedEpoch()).isEqualTo(2);
    assertThat(applier.appliedIndex()).describedAs("a takeover consumes no index").isEqualTo(2);
  }

  @Test
  void malformedPayloadFailsOnlyItsCommand() {
    byte[] odd = new byte[9];
    log.add(CommandKind.OPEN_SESSION, odd)
        .add(CommandKind.KEEP_ALIVE, odd)
        .add(CommandKind.EXPIRE_SESSIONS, odd);
    apply();
    assertThat(replies.lines).hasSize(3).allMatch(line -> line.startsWith("COMMAND_FAILED"));
  }

  @Test
  void tracksLatestConfiguration() {
    assertThat(applier.configuration()).isEmpty();
    apply(log.control(EntryKind.CONFIGURATION, new byte[] {1, 2}));
    log.plain("a");
    apply();
    assertThat(applier.configuration()).containsExactly(1, 2);
  }

  @Test
  void rejectsOutOfOrderOrCorruptEntries() throws CorruptEntry {
    log.plain("a");
    Entry first = log.seal();
    log.plain("b");
    Entry second = log.seal();
    assertRejected(second, "does not follow slot 0");
    applier.apply(first, null);
    assertRejected(first, "does not follow slot 1");
    var other = new TestLog();
    other.plain("x");
    other.seal();
    other.plain("y");
    assertRejected(other.seal(), "has a parent hash that differs");
    assertRejected(
        Entry.control(EntryKind.TAKEOVER, 2, 0, 2, log.timeNanos, first.hash(), new byte[0]),
        "below the last");
    assertRejected(
        Entry.control(EntryKind.TAKEOVER, 2, 1, 3, log.timeNanos, first.hash(), new byte[0]),
        "does not follow index");
    assertRejected(
        Entry.control(EntryKind.TAKEOVER, 2, 1, 2, 1_000_000, first.hash(), new byte[0]),
        "time of");
    byte[] damaged = second.frame().clone();
    damaged[damaged.length - 1] ^= 1;
    assertRejected(
        Entry.decode(damaged), "cannot apply a corrupt entry: checksum mismatch in the entry body");
  }

  private void assertRejected(Entry entry, String reason) {
    // Use a new applier each time, because an invariant violation makes it unusable.
    var fresh = new Applier(GROUP, new CountingStateMachine(), LIMITS);
    for (int slot = 0; slot < applier.appliedSlot(); slot++) {
      fresh.apply(log.entries.get(slot), null);
    }
    assertThatThrownBy(() -> fresh.apply(entry, null))
        .isInstanceOf(InvariantViolation.class)
        .hasMessageContaining(reason);
  }

  @Test
  void rejectsEntryWithWrongCommandCount() {
    var slab = new io.quorate.core.log.Slab.Writer(0);
    slab.append(CommandKind.PLAIN, 0, 0, 0, new byte[0], 0, 0);
    Entry entry = Entry.seal(slab.frame(), EntryKind.COMMANDS, 1, 1, 1, 2, 0, ChainHash.ROOT);
    assertThatThrownBy(() -> applier.apply(entry, null)).isInstanceOf(InvariantViolation.class);
  }

  @Test
  void queriesReadAppliedStateAndThrowTypedErrors() {
    log.plain("a").plain("a");
    apply();
    assertThat(applier.query(bytes("a"), NOW)).isEqualTo(bytes("2"));
    assertThatThrownBy(() -> applier.query(bytes("throw:what?"), NOW))
        .isInstanceOfSatisfying(
            QueryFailedException.class,
            e -> {
              assertThat(e.refusal().code()).isEqualTo(RefusalCode.COMMAND_FAILED);
              assertThat(e.refusal().text()).isEqualTo("java.lang.IllegalStateException: what?");
            });
    assertThat(applier.query(bytes("a"), NOW)).isEqualTo(bytes("2"));
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
