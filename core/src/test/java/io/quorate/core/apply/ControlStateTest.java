// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.LogSeal;
import io.quorate.core.identity.MemberDirectory;
import io.quorate.core.log.CommandKind;
import io.quorate.core.log.EntryKind;
import io.quorate.core.session.SessionLimits;
import io.quorate.core.snapshot.CorruptSnapshot;
import io.quorate.core.snapshot.SnapshotInput;
import io.quorate.core.snapshot.SnapshotMismatchException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ControlStateTest {
  private static final NodeId N1 = NodeId.of("n1");
  private static final NodeId N2 = NodeId.of("n2");
  private static final ControlRecord ACTIVATE = new ControlRecord.ActivateLevel(1);

  /** Tag 1 with the changed slot 1 and the directory 7 of n1, recorded at slot 1. */
  private static final String DIRECTORIES =
      "01000000230000000100000000000000026e31070000000000000000000000000000000100000000000000";

  private final TestLog log = new TestLog();
  private Applier applier = create();

  @Test
  void encodingsAreStable() throws IOException {
    byte[] command = command(ACTIVATE, assign(N1, 7));
    assertThat(HexFormat.of().formatHex(command))
        .isEqualTo(
            "000000000000000000000000010000000100000002000000026e3107000000000000000000000000000000");
    assertThat(sections()).isEmpty();
    apply(command);
    assertThat(sections()).isEqualTo("01000000" + DIRECTORIES + "00000000");
  }

  @Test
  void readerSkipsUnknownSectionsButNotUnknownLevels() throws IOException {
    assertThat(read("01000000" + "6300000002000000abcd" + DIRECTORIES + "00000000").directories())
        .isEqualTo(Map.of(N1, new MemberDirectory(7, 1)));
    assertThatThrownBy(() -> read("02000000")).isInstanceOf(SnapshotMismatchException.class);
    assertThatThrownBy(() -> read("01000000" + DIRECTORIES)).isInstanceOf(CorruptSnapshot.class);
    assertThatThrownBy(() -> read("0100000000000000")).isInstanceOf(CorruptSnapshot.class);
  }

  @Test
  void unknownLevelStopsTheReplica() {
    assertThatThrownBy(() -> apply(command(new ControlRecord.ActivateLevel(2))))
        .hasMessageContaining("feature level 2 is required");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void activationHasNoEffectAfterAMembershipChange(boolean restart) throws IOException {
    configure(N1);
    byte[] outdated = command(ACTIVATE, assign(N1, 7));
    configure(N1, N2);
    restartIf(restart);
    apply(outdated);
    assertThat(applier.control()).isEqualTo(ControlState.INITIAL);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void recordOfAnEarlierHolderOfTheNameHasNoEffect(boolean restart) throws IOException {
    configure(N1, N2);
    apply(command(ACTIVATE, assign(N1, 7), assign(N2, 8)));
    byte[] outdated = command(assign(N2, 9));
    configure(N1);
    configure(N1, N2);
    restartIf(restart);
    apply(outdated);
    assertThat(applier.control().directories()).isEqualTo(Map.of(N1, new MemberDirectory(7, 2)));
  }

  @Test
  void delayedRecordDoesNotReplaceANewerOne() {
    apply(command(ACTIVATE, assign(N1, 7)));
    byte[] outdated = command(assign(N1, 8));
    apply(command(assign(N1, 9)));
    apply(outdated);
    assertThat(applier.control().directories()).isEqualTo(Map.of(N1, new MemberDirectory(9, 2)));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyASwitchFromAnObjectStoreClearsTheDirectories(boolean fromObjectStore) {
    apply(command(ACTIVATE, assign(N1, 7)));
    var backend = new BackendSpec("raft", "");
    var id = new UUID(0, 1);
    var seal =
        new LogSeal(
            1,
            id,
            backend,
            Configuration.ofVoters(List.of(N1)),
            backend,
            fromObjectStore ? id : null);
    applier.apply(log.add(CommandKind.SEAL, seal.encode()).seal(), null);
    assertThat(applier.control().level()).isOne();
    assertThat(applier.control().directories()).hasSize(fromObjectStore ? 0 : 1);
  }

  @Test
  void switchFromAnObjectStoreRecordsTheCheckedDirectories() throws IOException {
    var backend = new BackendSpec("raft", "");
    var id = new UUID(0, 1);
    var seal =
        new LogSeal(1, id, backend, Configuration.ofVoters(List.of(N1, N2)), backend, id)
            .withDirectories(Map.of(N1, 7L));
    applier.apply(log.add(CommandKind.SEAL, seal.encode()).seal(), null);
    restartIf(true);
    assertThat(applier.control().directories())
        .isEqualTo(Map.of(N1, new MemberDirectory(7, 1), N2, new MemberDirectory(0, 1)));
  }

  @Test
  void restoredBackupHasNoRecords() throws IOException {
    apply(command(ACTIVATE, assign(N1, 7)));
    var backup = new SnapshotInput(TestSnapshot.of(applier).open());
    var out = new ByteArrayOutputStream();
    BackupSnapshotConverter.copy(backup, backup.header(), out);
    applier.restore(backup.header().draft("s"), new ByteArrayInputStream(out.toByteArray()));
    assertThat(applier.control()).isEqualTo(ControlState.INITIAL);
  }

  private static Applier create() {
    return new Applier(GroupId.of("g"), new RecordingStateMachine(), SessionLimits.DEFAULT);
  }

  private static ControlRecord assign(NodeId member, long id) {
    return new ControlRecord.AssignDirectory(member, id);
  }

  private byte[] command(ControlRecord... records) {
    return new ControlCommand(applier.appliedSlot(), applier.configuration(), List.of(records))
        .encode();
  }

  private void apply(byte[] command) {
    applier.apply(log.add(CommandKind.CONTROL, command).seal(), null);
  }

  private void configure(NodeId... voters) {
    byte[] body = Configuration.ofVoters(List.of(voters)).encode();
    applier.apply(log.control(EntryKind.CONFIGURATION, body), null);
  }

  private void restartIf(boolean restart) throws IOException {
    if (restart) {
      applier = TestSnapshot.of(applier).restoreInto(create());
    }
  }

  private String sections() throws IOException {
    var out = new ByteArrayOutputStream();
    TaggedSections.write(out, applier.control());
    return HexFormat.of().formatHex(out.toByteArray());
  }

  private static ControlState read(String hex) throws IOException {
    return TaggedSections.read(new ByteArrayInputStream(HexFormat.of().parseHex(hex)));
  }
}
