// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.access;

import java.util.Locale;

/** An access level. Each level includes the preceding ones. */
public enum AccessLevel {
  /** Allows only member discovery and health checks. */
  NONE("connect to"),
  /** Allows queries, watching events, and reading the status, members and effects. */
  READ("read from"),
  /** Allows commands and sessions. */
  WRITE("write to"),
  /** Allows leadership transfers, membership changes, snapshots, backups and managing effects. */
  OPERATE("operate");

  private final String verb;

  AccessLevel(String verb) {
    this.verb = verb;
  }

  /** Returns the verb for messages such as "ann may not write to group orders". */
  String verb() {
    return verb;
  }

  /** Returns the key in {@code quorate.access} that grants this access level. */
  public String key() {
    return name().toLowerCase(Locale.ROOT);
  }
}
