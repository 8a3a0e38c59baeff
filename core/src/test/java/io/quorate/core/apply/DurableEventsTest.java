// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.GroupId;
import io.quorate.core.events.EventRetentionConfig;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.log.CommandKind;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.outbox.Origin;
import io.quorate.core.recovery.RestoredGroupState;
import io.quorate.core.session.GroupMetadata;
import io.quorate.core.session.SessionLimits;
import io.quorate.core.session.SessionTable;
import io.quorate.core.snapshot.SnapshotInput;
import io.quorate.core.snapshot.SnapshotSection;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class DurableEventsTest {
  private static final GroupId GROUP = GroupId.of("orders");
  private static final Origin START = new Origin(1, 0);

  private final TestLog log = new TestLog();

  @Test
  void snapshotRestoresEventsAndLeavesSessionsUnchanged() throws IOException {
    Applier source = start(EventRetentionConfig.DEFAULT);
    apply(source, "publish a b", "hello", "publish c");

    Applier restored = restore(snapshot(source), EventRetentionConfig.DEFAULT);

    assertThat(events(restored)).containsExactly("2.0 a", "2.1 b", "4.0 c");
    assertThat(restored.events().isGone(START)).isFalse();
    assertThat(restored.sessions().digest()).isEqualTo(source.sessions().digest());
    assertThat(snapshot(restored)).isEqualTo(snapshot(source));
  }

  @Test
  void forcedRecoveryKeepsEarlierEventsAndReportsAGap() {
    Applier applier = create(EventRetentionConfig.DEFAULT);
    apply(applier, "publish a");
    Entry last = log.entries.getLast();

    applier.apply(
        Entry.control(EntryKind.TAKEOVER, 2, 1, 5_000_001, log.timeNanos, last.hash(), new byte[0]),
        null);

    assertThat(applier.appliedIndex()).isEqualTo(5_000_000);
    assertThat(events(applier)).containsExactly("1.0 a");
    assertThat(applier.events().isGone(new Origin(2, 0))).isTrue();
    assertThat(applier.events().isGone(new Origin(5_000_001, 0))).isFalse();
  }

  @Test
  void withoutGroupIdOnlyReplayRecreatesEvents() throws IOException {
    Applier source = create(EventRetentionConfig.DEFAULT);
    apply(source, "publish a", "publish b");
    Applier restored = restore(snapshot(source), EventRetentionConfig.DEFAULT);

    apply(restored, "publish c d");

    assertThat(restored.events().isGone(new Origin(2, 1))).isTrue();
    assertThat(events(restored)).containsExactly("3.0 c", "3.1 d");
  }

  @Test
  void reportsNoGapIfNoEventsWerePublished() throws IOException {
    Applier source = start(EventRetentionConfig.DEFAULT);
    apply(source, "hello");

    assertThat(restore(snapshot(source), EventRetentionConfig.DEFAULT).events().isGone(START))
        .isFalse();
  }

  @Test
  void captureIsUnaffectedByLaterEvents() throws IOException {
    Applier source = start(count(3));
    // Publish enough events for the last three to wrap around the end of the ring buffer.
    for (int index = 2; index <= 18; index++) {
      apply(source, "publish a");
    }
    CapturedSnapshot capture = source.capture();
    apply(source, "publish" + " b".repeat(20));

    Applier restored = restore(TestSnapshot.write(capture).bytes(), EventRetentionConfig.DEFAULT);

    assertThat(events(restored)).containsExactly("16.0 a", "17.0 a", "18.0 a");
    assertThat(restored.events().isGone(new Origin(15, 0))).isTrue();
    assertThat(restored.events().isGone(new Origin(15, 1))).isFalse();
  }

  @Test
  void restoringReplicaAppliesItsOwnLimits() throws IOException {
    Applier source = start(EventRetentionConfig.DEFAULT);
    apply(source, "publish aa bb cc");

    assertThat(events(restore(snapshot(source), count(1)))).containsExactly("2.2 cc");
    assertThat(
            events(restore(snapshot(source), new EventRetentionConfig(9, 5, Duration.ZERO, true))))
        .containsExactly("2.1 bb", "2.2 cc");
  }

  @Test
  void eventsKeepTheirAgeAcrossSnapshots() throws IOException {
    EventRetentionConfig oneHour = new EventRetentionConfig(9, 99, Duration.ofHours(1), true);
    Applier source = start(oneHour);
    log.timeNanos += Duration.ofDays(1).toNanos();
    apply(source, "publish a");
    log.timeNanos += Duration.ofMinutes(40).toNanos();
    apply(source, "publish b");
    Applier restored = restore(snapshot(source), oneHour);

    log.timeNanos += Duration.ofMinutes(40).toNanos();
    apply(restored, "hello");
    assertThat(events(restored)).containsExactly("3.0 b");

    log.timeNanos += Duration.ofMinutes(40).toNanos();
    apply(restored, "hello");
    assertAllGone(restore(snapshot(restored), oneHour));
  }

  @Test
  void inMemoryEventsAreGoneAfterRestart() throws IOException {
    Applier source = start(EventRetentionConfig.DEFAULT.inMemoryOnly());
    apply(source, "publish a");

    assertAllGone(restore(snapshot(source), EventRetentionConfig.DEFAULT));
  }

  @Test
  void restoringBackupKeepsEventsAndReportsAGap() throws IOException {
    Applier source = start(EventRetentionConfig.DEFAULT);
    apply(source, "publish a " + "b".repeat(20_000));
    byte[] first = convertBackup(snapshot(source), 5_000_000);
    byte[] later = snapshot(restore(first, EventRetentionConfig.DEFAULT));

    for (byte[] snapshot : List.of(first, later, convertBackup(later, 6_000_000))) {
      Applier restored = restore(snapshot, EventRetentionConfig.DEFAULT);
      assertThat(events(restored)).isEqualTo(events(source));
      assertThat(restored.events().isGone(START)).isFalse();
      assertThat(restored.events().isGone(new Origin(3, 0))).isTrue();
      assertThat(restored.events().isGone(new Origin(restored.appliedIndex() + 1, 0))).isFalse();
      // Earlier releases use the events only if they are marked as complete.
      InputStream rows =
          new SnapshotInput(new ByteArrayInputStream(snapshot))
              .openSection(SnapshotSection.SESSIONS);
      assertThat(SessionSectionCodec.isComplete(SnapshotLoader.readRecord(rows))).isFalse();
    }
  }

  @Test
  void restoringBackupWithoutEventsReportsAGap() throws IOException {
    byte[] backup = snapshot(start(EventRetentionConfig.DEFAULT));

    assertAllGone(restore(convertBackup(backup, 5_000_000), EventRetentionConfig.DEFAULT));
  }

  private static byte[] convertBackup(byte[] backup, long floor) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    new RestoredGroupState(GROUP, 1, floor).copy(new ByteArrayInputStream(backup), out);
    return out.toByteArray();
  }

  /**
   * Earlier releases treat the row that holds the events as an ordinary session, and copy it into
   * their snapshots unchanged. Those events may be outdated, so they must be ignored.
   */
  @Test
  void eventsCopiedByEarlierReleaseAreIgnored() throws IOException {
    Applier source = start(EventRetentionConfig.DEFAULT);
    apply(source, "publish " + "a".repeat(20_000));
    SnapshotInput input = new SnapshotInput(new ByteArrayInputStream(snapshot(source)));
    InputStream rows = input.openSection(SnapshotSection.SESSIONS);
    SessionTable table = SessionTable.ofHeader(SnapshotLoader.readRecord(rows));
    table.load(SnapshotLoader.readRecord(rows));
    assertThat(rows.read()).isEqualTo(-1);
    byte[] copied =
        TestSnapshot.write(
                new CapturedSnapshot(
                    input.header(),
                    table.snapshot(),
                    ControlState.INITIAL,
                    new RecordingStateMachine().capture(),
                    SnapshotRecords.forWriting(),
                    MachineSection.EMPTY,
                    null,
                    null))
            .bytes();
    assertThat(copied).hasSizeGreaterThan(20_000);

    Applier restored = restore(copied, EventRetentionConfig.DEFAULT);

    assertAllGone(restored);
    assertAllGone(restore(convertBackup(copied, 5_000_000), EventRetentionConfig.DEFAULT));
    assertThat(restored.sessions().digest()).isEqualTo(source.sessions().digest());
  }

  private static EventRetentionConfig count(int events) {
    return new EventRetentionConfig(events, 99, Duration.ZERO, true);
  }

  private static Applier create(EventRetentionConfig retention) {
    return new Applier(
        GROUP,
        new RecordingStateMachine(),
        SessionLimits.DEFAULT,
        ApplyOptions.DEFAULT.withEvents(retention));
  }

  /** Creates an applier, and assigns the group id at index 1. */
  private Applier start(EventRetentionConfig retention) {
    Applier applier = create(retention);
    byte[] proposal = GroupMetadata.groupIdProposal(new GroupIdentity(Long.MAX_VALUE));
    applier.apply(log.add(CommandKind.OPEN_SESSION, proposal).seal(), null);
    return applier;
  }

  private void apply(Applier applier, String... commands) {
    for (String command : commands) {
      applier.apply(log.plain(command).seal(), null);
    }
  }

  private static byte[] snapshot(Applier applier) throws IOException {
    return TestSnapshot.of(applier).bytes();
  }

  private static Applier restore(byte[] snapshot, EventRetentionConfig retention)
      throws IOException {
    SnapshotInput input = new SnapshotInput(new ByteArrayInputStream(snapshot));
    Applier applier = create(retention);
    applier.restore(input.header().draft("s"), new ByteArrayInputStream(snapshot));
    return applier;
  }

  static List<String> events(Applier applier) {
    return applier.events().readFrom(START).stream()
        .map(event ->
            event.index() + "." + event.ordinal() + " " + new String(event.payload(), UTF_8))
        .toList();
  }

  private static void assertAllGone(Applier applier) {
    assertThat(events(applier)).isEmpty();
    assertThat(applier.events().isGone(new Origin(2, 0))).isTrue();
    assertThat(applier.events().isGone(new Origin(applier.appliedIndex() + 1, 0))).isFalse();
  }
}
