// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.backup;

import io.quorate.api.GroupId;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.log.Checksums;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The metadata of a backup. It is stored as text with one field per line, then a checksum line and
 * an empty line. The content that follows is a snapshot; see {@link
 * io.quorate.core.snapshot.SnapshotOutput}.
 *
 * @param release the Quorate release that took the backup
 * @param group the name of the source group
 * @param backend the backend of the source group
 * @param taken the time of the backup, by the clock of the machine that took it
 * @param slot the last log entry included
 * @param epoch the highest known epoch of the group
 * @param index the last command included
 * @param timeNanos the consensus time after that command
 * @param stateMachine the name of the state machine that wrote the snapshot
 * @param version the state machine version recorded in the snapshot
 * @param sizeBytes the length of the content
 * @param sha256 the hash of the content
 * @param groupId the id of the source group; unknown in backups from earlier releases
 */
public record BackupManifest(
    String release,
    GroupId group,
    String backend,
    Instant taken,
    long slot,
    long epoch,
    long index,
    long timeNanos,
    String stateMachine,
    int version,
    long sizeBytes,
    byte[] sha256,
    GroupIdentity groupId) {
  /** The maximum size of an encoded manifest. */
  public static final int BYTES_MAX = 64 << 10;

  private static final int FORMAT = 1;
  private static final String FORMAT_KEY = "quorate-backup";
  private static final String CHECKSUM = "checksum=";

  /** Encodes this manifest in its stored form. */
  public byte[] encode() {
    StringBuilder text = new StringBuilder();
    facts()
        .forEach((name, value) ->
            text.append(name).append('=').append(value.replaceAll("\\R", " ")).append('\n'));
    String checksum = Checksums.crc32cHex(text.toString());
    text.append(CHECKSUM).append(checksum).append("\n\n");
    return text.toString().getBytes(StandardCharsets.UTF_8);
  }

  /** Returns the fields in their stored order. */
  public Map<String, String> facts() {
    Map<String, String> fields = new LinkedHashMap<>();
    fields.put(FORMAT_KEY, Integer.toString(FORMAT));
    fields.put("release", release);
    fields.put("group", group.value());
    if (groupId.isKnown()) {
      fields.put("group-id", groupId.toString());
    }
    fields.put("backend", backend);
    fields.put("taken", taken.toString());
    fields.put("slot", Long.toString(slot));
    fields.put("epoch", Long.toString(epoch));
    fields.put("index", Long.toString(index));
    fields.put("time-nanos", Long.toString(timeNanos));
    fields.put("state-machine", stateMachine);
    fields.put("state-machine-version", Integer.toString(version));
    fields.put("size", Long.toString(sizeBytes));
    fields.put("sha256", HexFormat.of().formatHex(sha256));
    return fields;
  }

  /**
   * Decodes a manifest written by {@link #encode}.
   *
   * @param backup the name of the backup, for error messages
   * @throws DamagedBackup if the manifest is corrupt or has an unsupported format
   */
  public static BackupManifest decode(String backup, byte[] bytes) throws DamagedBackup {
    if (bytes.length == 0) {
      throw new DamagedBackup(backup, "the manifest is empty. Use another backup");
    }
    String text = new String(bytes, StandardCharsets.UTF_8);
    if (!text.startsWith(FORMAT_KEY + "=")) {
      throw new DamagedBackup(
          backup, "the backup header is missing. Check that this is a Quorate backup");
    }
    int end = text.lastIndexOf(CHECKSUM);
    if (end < 0
        || !text.substring(end)
            .equals(CHECKSUM + Checksums.crc32cHex(text.substring(0, end)) + "\n\n")) {
      throw new DamagedBackup(backup, "the manifest checksum does not match");
    }
    Map<String, String> fields = new LinkedHashMap<>();
    text.substring(0, end)
        .lines()
        .forEach(line -> {
          int equals = line.indexOf('=');
          fields.put(line.substring(0, equals), line.substring(equals + 1));
        });
    if (!Integer.toString(FORMAT).equals(fields.get(FORMAT_KEY))) {
      throw new DamagedBackup(
          backup,
          "the backup has format "
              + fields.get(FORMAT_KEY)
              + ", but this release reads format "
              + FORMAT
              + ". Use a newer release");
    }
    try {
      return of(fields);
    } catch (IllegalArgumentException | DateTimeParseException e) {
      throw new DamagedBackup(backup, "the manifest is invalid: " + e.getMessage());
    }
  }

  private static BackupManifest of(Map<String, String> fields) {
    return new BackupManifest(
        requireField(fields, "release"),
        GroupId.of(requireField(fields, "group")),
        requireField(fields, "backend"),
        Instant.parse(requireField(fields, "taken")),
        Long.parseLong(requireField(fields, "slot")),
        Long.parseLong(requireField(fields, "epoch")),
        Long.parseLong(requireField(fields, "index")),
        Long.parseLong(requireField(fields, "time-nanos")),
        requireField(fields, "state-machine"),
        Integer.parseInt(requireField(fields, "state-machine-version")),
        Long.parseLong(requireField(fields, "size")),
        HexFormat.of().parseHex(requireField(fields, "sha256")),
        GroupIdentity.parse(fields.getOrDefault("group-id", "0")));
  }

  private static String requireField(Map<String, String> fields, String name) {
    String value = fields.get(name);
    if (value == null) {
      throw new IllegalArgumentException("missing field " + name);
    }
    return value;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof BackupManifest that && Arrays.equals(encode(), that.encode());
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(sha256);
  }
}
