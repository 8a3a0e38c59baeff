// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk.files;

import io.quorate.node.files.FileDescriptors;
import io.quorate.node.files.OperatingSystem;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import org.jspecify.annotations.Nullable;

/** Suggested fixes for operators, appended to this module's error messages. */
public final class ErrorHints {
  /**
   * The suggested fix for a log that cannot be trusted. Emptying the data directory erases the
   * replica's votes and acknowledged entries, so a committed command could be lost. It is safe only
   * once all other members have those entries and have moved past the terms in which the replica
   * voted. The message states this condition, and {@code docs/operating/recovery.md} explains it.
   */
  public static final String REPLACE =
      "keep the data directory and leave this replica stopped. The group stays available"
          + " while a majority of its members is running. Starting with an empty directory can"
          + " lose acknowledged commands. If you must replace the directory, first confirm that"
          + " a new write succeeds. Then run 'quorate status' to check that all other members"
          + " are up, with the same leader and epoch and no lag. See 'Lost or damaged files' in"
          + " docs/operating/recovery.md";

  /** The suggested fix for a full disk. */
  public static final String SPACE = "free some space on the disk and restart";

  private ErrorHints() {}

  /** Returns a suggested fix for a failed file operation, for use in an error message. */
  public static String of(IOException e) {
    @Nullable String remedy = ofText(String.valueOf(e.getMessage()));
    if (remedy != null) {
      return remedy;
    }
    return e instanceof AccessDeniedException ? permissionHint() : "check the disk";
  }

  /**
   * Returns a suggested fix for an operating system error message, or null if it is not recognized.
   */
  public static @Nullable String ofText(String message) {
    if (OperatingSystem.isDiskFull(message) || message.contains("File too large")) {
      return SPACE;
    }
    if (message.contains("Permission denied")) {
      return permissionHint();
    }
    if (message.contains("Read-only file system")) {
      return "remount the file system read-write";
    }
    return FileDescriptors.isExhausted(message) ? FileDescriptors.HINT : null;
  }

  private static String permissionHint() {
    return "make it writable for user " + System.getProperty("user.name");
  }
}
