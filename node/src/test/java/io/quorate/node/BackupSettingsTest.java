// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.GroupId;
import io.quorate.node.config.ConfigurationException;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackupSettingsTest {
  @Test
  void backupsAreDisabledByDefault() {
    assertThat(TestConfigs.with("").replica().backup()).isEmpty();
    assertThat(TestConfigs.with("").effective()).doesNotContain("backup");
  }

  @Test
  void appliesDefaults() {
    assertThat(TestConfigs.with("backup.to = /backups").replica().backup())
        .get()
        .extracting("to", "every", "keep")
        .containsExactly("/backups", Duration.ofHours(24), 7);
    assertThat(
            TestConfigs.with("backup { to = /backups, every = 6 h, keep = 14 }").replica().backup())
        .get()
        .extracting("to", "every", "keep")
        .containsExactly("/backups", Duration.ofHours(6), 14);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '¦',
      textBlock =
"""
      backup.keep = 3                       ¦ quorate.backup.to is missing
      backup { to = /b, every = 10 ms }     ¦ quorate.backup.every (line 2) must be between 1 s and 365 d
      backup { to = /b, keep = 0 }          ¦ quorate.backup.keep (line 2) must be a whole number between 1 and
      backup { to = "gs://bucket/orders" }  ¦ gs://bucket/orders has an unsupported scheme. Use a path
      backup { to = /b, evry = 1 h }        ¦ did you mean quorate.backup.every?
""")
  void reportsInvalidSettings(String setting, String message) {
    assertThatThrownBy(() -> TestConfigs.with(setting))
        .isInstanceOf(ConfigurationException.class)
        .hasMessageContaining(message);
  }

  @Test
  void matchesOnlyOwnBackupNames() {
    GroupId group = GroupId.of("orders");
    assertThat(ScheduledBackupTask.parseTime(group, "orders-20261219T213000Z.backup"))
        .isEqualTo(Instant.parse("2026-12-19T21:30:00Z"));
    assertThat(ScheduledBackupTask.parseTime(group, "orders-eu-20261219T213000Z.backup")).isNull();
    assertThat(ScheduledBackupTask.parseTime(group, "orders-monday.backup")).isNull();
    assertThat(ScheduledBackupTask.parseTime(group, "monday")).isNull();
  }
}
