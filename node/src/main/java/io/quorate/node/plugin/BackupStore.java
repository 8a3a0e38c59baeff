// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.plugin;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * A store of named backups, such as a directory or a bucket.
 *
 * <p>All methods block, and throw {@link java.io.InterruptedIOException} if the thread is
 * interrupted. Exception messages are one sentence.
 */
public interface BackupStore extends AutoCloseable {

  /** A backup being written. It does not count as a backup until it is published. */
  interface Draft extends AutoCloseable {
    /** Returns the stream to write the content to. */
    OutputStream content();

    /** Completes the backup and makes it durable and visible. */
    void publish() throws IOException;

    /** Deletes the partially written backup, unless it has been published. */
    @Override
    void close();
  }

  /** Returns the human-readable location of a backup. */
  String describe(String name);

  /**
   * Lists the backups by name. The value is true if the backup is complete, and false if it is in
   * progress or was abandoned.
   */
  SortedMap<String, Boolean> list() throws IOException;

  /**
   * Starts writing a backup.
   *
   * @param manifest the encoded manifest, whose only empty line is its last
   * @throws IOException if the backup already exists or cannot be written
   */
  Draft create(String name, byte[] manifest) throws IOException;

  /** Returns as much of a backup's manifest as is readable, or null if there is no such backup. */
  byte @Nullable [] manifest(String name) throws IOException;

  /** Reads the content of a backup. */
  InputStream content(String name) throws IOException;

  /** Deletes a backup, whether or not it is complete. */
  void delete(String name) throws IOException;

  @Override
  void close();
}
