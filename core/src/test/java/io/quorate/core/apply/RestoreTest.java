// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.GroupId;
import io.quorate.api.SessionOptions.Order;
import io.quorate.core.check.InvariantViolation;
import io.quorate.core.log.CommandKind;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.session.ExpireSessionsCommand;
import io.quorate.core.session.KeepAliveCommand;
import io.quorate.core.session.Nonce;
import io.quorate.core.session.OpenSessionCommand;
import io.quorate.core.session.SessionLimits;
import io.quorate.core.snapshot.CorruptSnapshot;
import io.quorate.core.snapshot.SnapshotInput;
import io.quorate.core.snapshot.SnapshotMismatchException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the same entries produce the same state, with or without a snapshot restore. */
class RestoreTest {
  private static final GroupId GROUP = GroupId.of("orders");
  private static final SessionLimits LIMITS = new SessionLimits(20, 6, 300, 100);

  private static Applier restore(TestSnapshot snapshot, CountingStateMachine machine)
      throws IOException {
    return snapshot.restoreInto(new Applier(GROUP, machine, LIMITS));
  }

  /** Generates a log in which sessions open, retry commands, close and expire. */
  private static List<Entry> randomLog(long seed, int slots) {
    var random = new Random(seed);
    var log = new TestLog();
    // Maps each session id to its next sequence number.
    var sessions = new TreeMap<Long, Long>(Map.of(1L, 1L));
    for (int slot = 0; slot < slots; slot++) {
      log.timeNanos += random.nextInt(3_000);
      int roll = random.nextInt(40);
      if (roll == 0) {
        log.epoch++;
        log.control(EntryKind.TAKEOVER, new byte[0]);
      } else if (roll == 1) {
        byte[] body = new byte[random.nextInt(50)];
        random.nextBytes(body);
        log.control(EntryKind.CONFIGURATION, body);
      } else {
        for (int left = random.nextInt(12); left > 0; left--) {
          randomCommand(random, log, sessions);
        }
        log.seal();
      }
    }
    return log.entries;
  }

  private static void randomCommand(Random random, TestLog log, NavigableMap<Long, Long> sessions) {
    List<Long> recent = sessions.descendingKeySet().stream().limit(8).toList();
    long session = recent.get(random.nextInt(recent.size()));
    int roll = random.nextInt(100);
    if (roll < 8) {
      Order order = random.nextBoolean() ? Order.SUBMISSION : Order.NONE;
      sessions.put(log.nextIndex(), 1L);
      var request = new OpenSessionCommand(new Nonce(random.nextInt(60), 1), order, 30_000);
      log.add(CommandKind.OPEN_SESSION, request.encode());
    } else if (roll < 10) {
      log.add(CommandKind.CLOSE_SESSION, session, 0, 0, new byte[0]);
    } else if (roll < 13) {
      log.add(CommandKind.KEEP_ALIVE, KeepAliveCommand.encode(new long[] {session, 3}, 2));
    } else if (roll < 16) {
      log.add(CommandKind.EXPIRE_SESSIONS, ExpireSessionsCommand.encode(log.timeNanos));
    } else if (roll < 25) {
      log.plain("p" + random.nextInt(5));
    } else {
      long next = sessions.get(session);
      long sequence = random.nextInt(3) > 0 ? next : Math.max(1, next - 3 + random.nextInt(6));
      sessions.put(session, Math.max(next, sequence + 1));
      String[] texts = {"a", "b", "throw:never mind", "big:90", "big:200"};
      String text = texts[random.nextInt(texts.length)];
      log.command(session, sequence, sequence - random.nextInt(4), text);
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6})
  void replayFromAnySnapshotGivesSameStateAndReplies(long seed) throws IOException {
    List<Entry> entries = randomLog(seed, 600);
    var machine = new CountingStateMachine();
    var applier = new Applier(GROUP, machine, LIMITS);
    var answers = new RecordingReplyHandler();
    List<Integer> answered = new ArrayList<>();
    List<CapturedSnapshot> captures = new ArrayList<>();
    for (Entry entry : entries) {
      if (entry.slot() % 37 == 0) {
        captures.add(applier.capture());
        answered.add(answers.lines.size());
      }
      answers.begin();
      applier.apply(entry, answers);
    }
    assertThat(applier.duplicateCount()).isGreaterThan(50);
    assertThat(applier.failureCount()).isGreaterThan(50);

    // Serialize the captured snapshots only now, to check that later entries did not change them.
    for (int i = 0; i < captures.size(); i++) {
      TestSnapshot snapshot = TestSnapshot.write(captures.get(i));
      var copyTally = new CountingStateMachine();
      Applier copy = restore(snapshot, copyTally);
      var copyAnswers = new RecordingReplyHandler();
      for (Entry entry : entries.subList((int) snapshot.ref().slot(), entries.size())) {
        copyAnswers.begin();
        copy.apply(entry, copyAnswers);
      }
      assertThat(copyAnswers.lines)
          .isEqualTo(answers.lines.subList(answered.get(i), answers.lines.size()));
      assertThat(copyTally).isEqualTo(machine);
      assertThat(copy.sessions().digest()).isEqualTo(applier.sessions().digest());
      assertThat(copy.configuration()).isEqualTo(applier.configuration());
      assertThat(copy.appliedHash()).isEqualTo(applier.appliedHash());
      assertThat(TestSnapshot.of(copy).bytes()).isEqualTo(TestSnapshot.of(applier).bytes());
    }
    assertThat(machine.sourcesOpen).isZero();
  }

  @Test
  void retryAfterRestoreGetsTheSameRejection() throws IOException {
    var log = new TestLog();
    var applier = new Applier(GROUP, new CountingStateMachine(), SessionLimits.DEFAULT);
    log.openSession(1, 30_000);
    applier.apply(log.command(1, 1, 1, "reject:no seats").seal(), null);
    TestSnapshot snapshot = TestSnapshot.of(applier);
    var restored = new Applier(GROUP, new CountingStateMachine(), SessionLimits.DEFAULT);
    snapshot.restoreInto(restored);

    var replies = new RecordingReplyHandler();
    restored.apply(log.command(1, 1, 1, "reject:not executed").seal(), replies);

    assertThat(replies.last()).isEqualTo("COMMAND_FAILED rejected with SOLD_OUT: no seats");
    assertThat(applier.failureCount()).isZero();
  }

  @Test
  void restoreSetsAppliedPosition() throws IOException {
    var log = new TestLog();
    log.epoch = 3;
    log.plain("a").plain("b");
    var applier = new Applier(GROUP, new CountingStateMachine(), LIMITS);
    applier.apply(log.seal(), null);
    applier.apply(log.control(EntryKind.CONFIGURATION, new byte[] {4}), null);
    Applier copy = restore(TestSnapshot.of(applier), new CountingStateMachine());
    assertThat(copy.appliedSlot()).isEqualTo(2);
    assertThat(copy.appliedIndex()).isEqualTo(2);
    assertThat(copy.appliedEpoch()).isEqualTo(3);
    assertThat(copy.timeFloorNanos()).isEqualTo(log.timeNanos);
    assertThat(copy.configuration()).containsExactly(4);
  }

  @Test
  void deduplicationSurvivesRestore() throws IOException {
    var log = new TestLog();
    var applier = new Applier(GROUP, new CountingStateMachine(), LIMITS);
    log.openSession(1, 1_000).command(1, 1, 1, "a");
    applier.apply(log.seal(), null);
    var machine = new CountingStateMachine();
    Applier copy = restore(TestSnapshot.of(applier), machine);
    log.command(1, 1, 1, "a").openSession(1, 1_000);
    var answers = new RecordingReplyHandler();
    copy.apply(log.seal(), answers);
    assertThat(answers.lines)
        .containsExactly("2@1 1", "1@1 " + RecordingReplyHandler.opened(1, 1_000));
    assertThat(machine.count("a")).isEqualTo(1);
  }

  private static Applier populatedApplier() {
    return populatedApplier(new CountingStateMachine());
  }

  private static Applier populatedApplier(CountingStateMachine machine) {
    var applier = new Applier(GROUP, machine, LIMITS);
    for (Entry entry : randomLog(9, 40)) {
      applier.apply(entry, null);
    }
    return applier;
  }

  @Test
  void detectsEveryCorruptByteWithoutAdvancing() throws IOException {
    TestSnapshot snapshot = TestSnapshot.of(populatedApplier());
    for (int at = 0; at < snapshot.bytes().length; at++) {
      byte[] damaged = snapshot.bytes().clone();
      damaged[at] ^= 0x10;
      var applier = new Applier(GROUP, new CountingStateMachine(), LIMITS);
      var ref = snapshot.ref();
      assertThatThrownBy(() -> applier.restore(ref, new ByteArrayInputStream(damaged)))
          .describedAs("byte %s", at)
          .isInstanceOf(IOException.class);
      assertThat(applier.appliedSlot()).isZero();
    }
  }

  @Test
  void detectsEveryTruncation() throws IOException {
    TestSnapshot snapshot = TestSnapshot.of(populatedApplier());
    for (int length = 0; length < snapshot.bytes().length; length++) {
      var in = new ByteArrayInputStream(snapshot.bytes(), 0, length);
      var applier = new Applier(GROUP, new CountingStateMachine(), LIMITS);
      assertThatThrownBy(() -> applier.restore(snapshot.ref(), in))
          .isInstanceOf(CorruptSnapshot.class);
    }
    byte[] longer = Arrays.copyOf(snapshot.bytes(), snapshot.bytes().length + 1);
    assertThatThrownBy(
            () -> restore(new TestSnapshot(snapshot.ref(), longer), new CountingStateMachine()))
        .isInstanceOf(CorruptSnapshot.class)
        .hasMessageContaining("trailing bytes");
  }

  @Test
  void rejectsMismatchedSnapshotReference() throws IOException {
    TestSnapshot snapshot = TestSnapshot.of(populatedApplier());
    SnapshotRef r = snapshot.ref();
    var other =
        new SnapshotRef(
            r.id(),
            r.slot(),
            r.epoch() + 1,
            r.hash(),
            r.lastIndex(),
            r.timeFloorNanos(),
            r.configuration(),
            0,
            new byte[0]);
    assertThatThrownBy(
            () -> restore(new TestSnapshot(other, snapshot.bytes()), new CountingStateMachine()))
        .isInstanceOf(CorruptSnapshot.class)
        .hasMessageContaining("expected slot 40");
  }

  @Test
  void newerSnapshotVersionReportsRequiredRelease() throws IOException {
    var newer = new Applier(GROUP, new CountingStateMachine("tally", 3), LIMITS);
    TestSnapshot snapshot = TestSnapshot.of(newer);
    assertThatThrownBy(() -> restore(snapshot, new CountingStateMachine("tally", 2)))
        .isInstanceOf(SnapshotMismatchException.class)
        .hasMessage(
            "snapshot was written by state machine tally version 3, but this replica "
                + "runs tally version 2. Use an application release that supports version 3");
    var latest = new CountingStateMachine("tally", 4);
    restore(snapshot, latest);
    assertThat(latest.restoredVersion).isEqualTo(3);
  }

  @Test
  void rejectsSnapshotWithDifferentStateMachineGroupOrLimits() throws IOException {
    TestSnapshot snapshot = TestSnapshot.of(populatedApplier());
    assertThatThrownBy(() -> restore(snapshot, new CountingStateMachine("ledger", 1)))
        .isInstanceOf(SnapshotMismatchException.class)
        .hasMessageContaining(
            "written by state machine tally version 1, but this replica runs ledger");
    var elsewhere = new Applier(GroupId.of("stock"), new CountingStateMachine(), LIMITS);
    assertThatThrownBy(() -> snapshot.restoreInto(elsewhere))
        .isInstanceOf(SnapshotMismatchException.class)
        .hasMessageContaining("to group orders, but this replica belongs to group stock");
    var otherwise = new Applier(GROUP, new CountingStateMachine(), SessionLimits.DEFAULT);
    assertThatThrownBy(() -> snapshot.restoreInto(otherwise))
        .isInstanceOf(SnapshotMismatchException.class)
        .hasMessageContaining("session limits differ");
  }

  @Test
  void earlyRestoreFailureIsHarmlessAndLateFailureRequiresRestore() throws IOException {
    Applier applier = populatedApplier();
    TestSnapshot snapshot = TestSnapshot.of(applier);
    byte[] early = snapshot.bytes().clone();
    early[30] ^= 1;
    assertThatThrownBy(() -> applier.restore(snapshot.ref(), new ByteArrayInputStream(early)))
        .isInstanceOf(CorruptSnapshot.class);
    assertThat(TestSnapshot.of(applier).bytes()).isEqualTo(snapshot.bytes());
    byte[] late = snapshot.bytes().clone();
    late[late.length - 30] ^= 1;
    long stateBytes = SnapshotInput.measureState(snapshot::open);
    SnapshotInput damaged = new SnapshotInput(new ByteArrayInputStream(late), stateBytes);
    assertThatThrownBy(() -> applier.restore(snapshot.ref(), damaged))
        .isInstanceOf(IOException.class);
    assertThatThrownBy(applier::capture).isInstanceOf(InvariantViolation.class);
    snapshot.restoreInto(applier);
    assertThat(TestSnapshot.of(applier).bytes()).isEqualTo(snapshot.bytes());
  }

  @Test
  void replacesAGeneratedNameThatAnEarlierReleaseStored() throws IOException {
    TestSnapshot old =
        TestSnapshot.of(
            populatedApplier(new CountingStateMachine("Tally$$EnhancerByGuice$$1a2b", 1)));

    assertThat(TestSnapshot.of(restore(old, new CountingStateMachine("Tally", 1))).bytes())
        .isEqualTo(TestSnapshot.of(populatedApplier(new CountingStateMachine("Tally", 1))).bytes());
    assertThatThrownBy(() -> restore(old, new CountingStateMachine("Other", 1)))
        .isInstanceOf(SnapshotMismatchException.class);
  }

  @Test
  void draftLacksOnlySizeAndChecksum() throws IOException {
    Applier applier = populatedApplier();
    try (CapturedSnapshot capture = applier.capture()) {
      SnapshotRef draft = capture.draft("x");
      assertThat(draft.id()).isEqualTo("x");
      assertThat(draft.slot()).isEqualTo(applier.appliedSlot()).isEqualTo(capture.slot());
      assertThat(draft.epoch()).isEqualTo(applier.appliedEpoch());
      assertThat(draft.hash()).isEqualTo(applier.appliedHash());
      assertThat(draft.lastIndex()).isEqualTo(applier.appliedIndex());
      assertThat(draft.timeFloorNanos()).isEqualTo(applier.timeFloorNanos());
      assertThat(draft.configuration()).isEqualTo(applier.configuration());
      assertThat(draft.sizeBytes()).isZero();
    }
  }
}
