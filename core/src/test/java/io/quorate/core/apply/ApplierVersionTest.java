// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.GroupId;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.CommandKind;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.runtime.apply.ScriptedStateMachine;
import io.quorate.core.session.ExpireSessionsCommand;
import io.quorate.core.session.GroupMetadata;
import io.quorate.core.session.SessionLimits;
import io.quorate.core.snapshot.SnapshotMismatchException;
import io.quorate.core.verify.ResultHashCheckpoint;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests state machine version upgrades, and the handling of commands that are skipped, crash the
 * state machine or cannot be decoded.
 */
final class ApplierVersionTest {
  private static final GroupId GROUP = GroupId.of("orders");
  private static final SessionLimits LIMITS = new SessionLimits(8, 8, 10_000, 100);

  private final TestLog log = new TestLog();
  private final RecordingReplyHandler replies = new RecordingReplyHandler();
  private final List<String> upgrades = new ArrayList<>();

  private final class Machine extends ScriptedStateMachine {
    private final int version;

    Machine(int version) {
      this.version = version;
    }

    @Override
    public int version() {
      return version;
    }

    @Override
    public int snapshotVersion() {
      return 1;
    }

    @Override
    public void upgrade(int fromVersion, ApplyContext context) {
      if (context.version() == 13) {
        throw new IllegalStateException("no migration");
      }
      upgrades.add(fromVersion + " to " + context.version() + " at " + context.index());
    }

    @Override
    public int requiredVersion(byte[] command) {
      if (new String(command, UTF_8).equals("garbage")) {
        throw new IllegalArgumentException("unknown type");
      }
      return 1;
    }

    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      return switch (new String(command, UTF_8)) {
        case "garbage", "fail" -> throw new IllegalArgumentException("in version " + version);
        case "crash" -> throw new StackOverflowError();
        default -> ("v" + context.version()).getBytes(UTF_8);
      };
    }
  }

  private Applier applier(int version, CommandId... skipped) {
    ApplyOptions options = new ApplyOptions(true, true, Duration.ofSeconds(1), List.of(skipped));
    return new Applier(GROUP, new Machine(version), LIMITS, options);
  }

  private TestLog activate(int version) {
    return log.add(CommandKind.OPEN_SESSION, GroupMetadata.versionProposal(version));
  }

  @Test
  void versionAppliesFromActivationCommand() {
    Applier applier = applier(3);
    log.plain("a");
    activate(3).plain("a");

    applier.apply(log.seal(), replies);

    assertThat(replies.lines).startsWith("1@1 v1").endsWith("3@1 v3");
    assertThat(upgrades).containsExactly("1 to 3 at 2");
    assertThat(applier.sessions().size()).isZero();
  }

  @Test
  void versionIsNeitherActivatedTwiceNorLowered() {
    Applier applier = applier(3);
    activate(3);
    activate(3);
    activate(2).add(CommandKind.CLOSE_SESSION, 1, 0, 0, new byte[0]);
    applier.apply(log.seal(), null);
    log.timeNanos += Duration.ofDays(36_500).toNanos();
    log.add(CommandKind.EXPIRE_SESSIONS, ExpireSessionsCommand.encode(log.timeNanos));
    applier.apply(log.seal(), null);

    assertThat(applier.version()).isEqualTo(3);
    assertThat(applier.sessions().has(1)).isTrue();
    assertThat(upgrades).containsExactly("1 to 3 at 1");
  }

  @Test
  void olderCodeHaltsOnActivation() {
    Entry entry = activate(2).plain("a").seal();

    assertThatThrownBy(() -> applier(1).apply(entry, replies))
        .isInstanceOf(FatalApplyException.class)
        .hasMessageContaining("Start this replica with version 2 or later");
    assertThat(replies.lines).isEmpty();
  }

  @Test
  void haltsOnFailedMigration() {
    Entry entry = activate(13).seal();

    assertThatThrownBy(() -> applier(13).apply(entry, null))
        .isInstanceOf(FatalApplyException.class)
        .hasMessageContaining("the upgrade from version 1 to 13 at command 1 failed");
  }

  @Test
  void snapshotKeepsActiveVersion() throws IOException {
    Applier writer = applier(2);
    writer.apply(activate(2).seal(), null);
    TestSnapshot snapshot = TestSnapshot.of(writer);

    Applier restored = snapshot.restoreInto(applier(2));

    assertThat(restored.version()).isEqualTo(2);
    assertThat(upgrades).hasSize(1);
    assertThatThrownBy(() -> snapshot.restoreInto(applier(1)))
        .isInstanceOf(SnapshotMismatchException.class)
        .hasMessageContaining("supports only version 1");
  }

  @Test
  void crashReportsCommandIdToSkip() {
    Entry entry = log.plain("a").plain("crash").plain("a").seal();
    CommandId id = CommandId.of(2, "crash".getBytes(UTF_8));

    assertThatThrownBy(() -> applier(1).apply(entry, null))
        .isInstanceOf(FatalApplyException.class)
        .hasMessageContaining("command 2 (no session, 5 bytes) crashed")
        .hasMessageContaining("admin skip " + id);

    applier(1, id).apply(entry, replies);
    assertThat(replies.lines)
        .containsExactly(
            "1@1 v1",
            "COMMAND_FAILED an operator skipped this command with state-machine.skip",
            "3@1 v1");
  }

  @Test
  void doesNotSkipCommandWithDifferentChecksum() {
    applier(1, CommandId.of(1, "b".getBytes(UTF_8))).apply(log.plain("a").seal(), replies);

    assertThat(replies.lines).containsExactly("1@1 v1");
  }

  @Test
  void haltsOnUndecodableValidatedCommand() {
    Entry entry = log.plain("garbage").seal();

    assertThatThrownBy(() -> applier(1).apply(entry, null))
        .isInstanceOf(FatalApplyException.class)
        .hasMessageContaining("the state machine cannot decode command 1");
  }

  @Test
  void undecodableCommandFromEarlierReleaseFailsWithoutHalting() {
    byte[] frame = log.plain("garbage").plain("a").seal().frame().clone();
    // Clear the "validated" flag, which earlier releases do not set.
    frame[Entry.HEADER_BYTES + 1] = 0;
    Entry entry = Entry.seal(frame, EntryKind.COMMANDS, 1, 1, 1, 2, 0, ChainHash.ROOT);

    applier(1).apply(entry, replies);

    assertThat(replies.lines)
        .containsExactly(
            "COMMAND_FAILED java.lang.IllegalArgumentException: in version 1", "2@1 v1");
  }

  @Test
  void exceptionTextsAreNotCompared() {
    Entry entry = log.plain("fail").seal();
    Applier first = applier(1);
    Applier second = applier(2);
    Applier succeeding = applier(1);
    first.apply(entry, null);
    second.apply(entry, null);
    succeeding.apply(new TestLog().plain("a").seal(), null);

    ResultHashCheckpoint record =
        ResultHashCheckpoint.of(first.history(), first.history().last(), 1);

    assertThat(record.differenceFrom(second.history(), 2)).isNull();
    assertThat(record.differenceFrom(succeeding.history(), 1)).isNotNull();
  }
}
