// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import static io.quorate.node.TestConfigs.withRaft;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.LogSeal;
import io.quorate.core.log.ByteWriter;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.port.SmallFile;
import io.quorate.core.runtime.switching.BackendMetadata;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** In the fake backend, {@code pre-vote} is group-wide and is enabled by default. */
final class BackendSettingsFileTest {
  private static final BackendSpec VSR = new BackendSpec("vsr", "");
  private static final BackendSpec ACTIVE = BackendSpecs.of(withRaft("pre-vote = false"));
  private static final BackendMetadata RECORD =
      new BackendMetadata(
          new LogSeal(
              1,
              new UUID(1, 1),
              ACTIVE,
              Configuration.ofVoters(List.of(TestConfigs.N1)),
              VSR,
              null),
          ACTIVE,
          null,
          true);

  /** Restarts with each configuration in turn, and returns the active settings. */
  private static BackendSpec afterRestarts(BackendMetadata initial, String... settings) {
    BackendMetadata record = initial;
    for (String raft : settings) {
      record =
          BackendMetadata.decode(BackendSettingsFile.applyEdit(withRaft(raft), record).encode());
    }
    return record.backend();
  }

  @Test
  void outdatedConfigurationIsIgnoredEvenIfALocalSettingChanges() {
    BackendMetadata record =
        RECORD.withSettings(ACTIVE, BackendSpecs.of(withRaft("pre-vote = true")));

    assertThat(afterRestarts(record, "pre-vote = true, heartbeat-interval = 20 ms"))
        .isEqualTo(ACTIVE);
  }

  @Test
  void omittedSettingIsResetOnlyAfterTheConfigurationWasUpToDate() {
    BackendMetadata record = RECORD.withSettings(ACTIVE, VSR);

    assertThat(afterRestarts(record, "", "")).isEqualTo(ACTIVE);
    assertThat(afterRestarts(record, "", "pre-vote = true").settings()).contains("true");
    assertThat(afterRestarts(record, "pre-vote = false", "").settings()).isEmpty();
  }

  @Test
  void fullDiskPreventsTheStartOnlyIfTheSettingsChange() {
    BackendSettingsFile.update(withRaft("pre-vote = false"), new FullDisk(RECORD));

    var upToDate = new FullDisk(RECORD.withSettings(ACTIVE, ACTIVE));
    assertThatThrownBy(() -> BackendSettingsFile.update(withRaft("pre-vote = true"), upToDate))
        .isInstanceOf(StorageFault.class);
  }

  private record FullDisk(BackendMetadata stored) implements SmallFile {
    @Override
    public byte[] read() {
      return stored.encode();
    }

    @Override
    public void replace(byte[] bytes) {
      throw new StorageFault("the disk is full");
    }
  }

  @Test
  void upgradeKeepsTheSettingsThatAnEarlierReleaseRecorded() {
    ByteWriter out = new ByteWriter().putInt(1).putBytes(RECORD.seal().encode());
    ACTIVE.writeTo(out);
    BackendMetadata old =
        BackendMetadata.decode(out.putFlag(false).putFlag(true).putCrc32c().toBytes());

    assertThat(afterRestarts(old, "pre-vote = true", "pre-vote = true")).isEqualTo(ACTIVE);
  }
}
