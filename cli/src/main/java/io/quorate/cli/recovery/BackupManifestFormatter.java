// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.recovery;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.cli.support.FormatUtils;
import io.quorate.cli.support.Json;
import io.quorate.node.backup.BackupManifest;
import java.util.HexFormat;

/** Formats a backup's manifest as text or JSON. */
final class BackupManifestFormatter {
  private BackupManifestFormatter() {}

  static String describe(BackupManifest manifest) {
    return "group "
        + manifest.group()
        + " ("
        + manifest.backend()
        + ") up to log entry "
        + manifest.slot()
        + ", taken "
        + manifest.taken()
        + ", "
        + FormatUtils.formatBytes(manifest.sizeBytes())
        + " of state, state machine "
        + FormatUtils.escapeControlCharacters(manifest.stateMachine())
        + " "
        + manifest.version();
  }

  static ObjectNode toJson(String backup, BackupManifest manifest) {
    return Json.object()
        .put("backup", backup)
        .put("group", manifest.group().value())
        .put("backend", manifest.backend())
        .put("taken", manifest.taken().toString())
        .put("slot", manifest.slot())
        .put("epoch", manifest.epoch())
        .put("index", manifest.index())
        .put("time_nanos", manifest.timeNanos())
        .put("state_machine", manifest.stateMachine())
        .put("state_machine_version", manifest.version())
        .put("bytes", manifest.sizeBytes())
        .put("sha256", HexFormat.of().formatHex(manifest.sha256()))
        .put("release", manifest.release());
  }
}
