// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.Objects;

/** Describes failed file operations for error messages. */
public final class FileErrors {
  private FileErrors() {}

  /**
   * Returns the reason for a failure. Use this instead of {@code getMessage()}, which returns only
   * the path for the most common file system exceptions.
   */
  public static String reason(IOException e) {
    String type = e.getClass().getSimpleName();
    return switch (e) {
      case AccessDeniedException denied -> "Permission denied";
      case NoSuchFileException missing -> "No such file or directory";
      case FileAlreadyExistsException exists -> "File exists";
      case FileSystemException other -> Objects.requireNonNullElse(other.getReason(), type);
      default -> Objects.requireNonNullElse(e.getMessage(), type);
    };
  }
}
