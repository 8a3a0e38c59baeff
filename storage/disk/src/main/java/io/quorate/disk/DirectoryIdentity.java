// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.log.Checksums;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the replica that owns a data directory.
 *
 * @param incarnation 32 random hex digits generated when the directory was created. A replica that
 *     has lost its directory is a different replica, even if it has the same name.
 * @param backend the backend that owns the log, or null if unknown
 * @param switched whether the directory has been through a backend switch
 */
public record DirectoryIdentity(
    GroupId group, NodeId node, String incarnation, @Nullable String backend, boolean switched) {
  /**
   * The version of everything in the directory. Raise it if an earlier release would misread new
   * data. {@link DataDirectory#open} writes it before anything else.
   */
  static final int FORMAT = 3;

  /** Before format 3, a backend switch was recorded by changing the format from 1 to 2. */
  private static final int SWITCHED_FORMAT = 2;

  /** Returns the id by which peers know this directory. */
  long id() {
    return HexFormat.fromHexDigitsToLong(incarnation, 0, 16);
  }

  /** Returns the human-readable content of the identity file. The last line is a checksum. */
  String toText() {
    String lines =
        "format=%s\ngroup=%s\nnode=%s\nincarnation=%s\n".formatted(FORMAT, group, node, incarnation)
            + (backend == null ? "" : "backend=" + backend + "\n")
            + (switched ? "switched=true\n" : "");
    return lines + "checksum=" + Checksums.crc32cHex(lines) + "\n";
  }

  /**
   * Parses the identity file.
   *
   * @throws IllegalArgumentException if the text is corrupt or has an unsupported format
   */
  static DirectoryIdentity parse(String text) {
    Map<String, String> fields = new LinkedHashMap<>();
    for (String line : text.lines().toList()) {
      int equals = line.indexOf('=');
      if (equals > 0) {
        fields.put(line.substring(0, equals), line.substring(equals + 1));
      }
    }
    String format = fields.get("format");
    int version = format == null ? 1 : parseFormat(format);
    if (version < 1 || version > FORMAT) {
      throw new IllegalArgumentException(
          "unsupported format version "
              + format
              + " (this release reads versions up to "
              + FORMAT
              + ")");
    }
    int end = text.indexOf("checksum=");
    if (end < 0 || !Checksums.crc32cHex(text.substring(0, end)).equals(fields.get("checksum"))) {
      throw new IllegalArgumentException("the file is damaged (checksum mismatch)");
    }
    return new DirectoryIdentity(
        GroupId.of(field(fields, "group")),
        NodeId.of(field(fields, "node")),
        field(fields, "incarnation"),
        fields.get("backend"),
        version == SWITCHED_FORMAT || fields.containsKey("switched"));
  }

  /**
   * Returns the format version, or 0 if it is not a number. Earlier releases wrote it with
   * locale-specific digits.
   */
  private static int parseFormat(String format) {
    return format.matches("\\p{Nd}{1,9}") ? Integer.parseInt(format) : 0;
  }

  private static String field(Map<String, String> fields, String name) {
    @Nullable String value = fields.get(name);
    if (value == null) {
      throw new IllegalArgumentException("the line \"" + name + "=\" is missing");
    }
    return value;
  }
}
