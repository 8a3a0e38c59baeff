// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.core.runtime.ProcessResources;
import io.quorate.core.snapshot.CorruptSnapshot;
import io.quorate.core.snapshot.SnapshotHeader;
import io.quorate.core.snapshot.SnapshotInput;
import io.quorate.core.snapshot.SnapshotMismatchException;
import io.quorate.core.snapshot.SnapshotSection;
import io.quorate.node.backup.BackupManifest;
import io.quorate.node.backup.BackupProgress;
import io.quorate.node.backup.CheckedContent;
import io.quorate.node.backup.DamagedBackup;
import io.quorate.node.plugin.BackupPlugin;
import io.quorate.node.plugin.BackupStore;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/**
 * A backup that exists. Each method opens its store again, and blocks.
 *
 * @param address the location and name, for messages
 */
record StoredBackup(
    BackupPlugin.Place place, String name, String address, BackupManifest manifest) {
  private static final int BUFFER_BYTES = 1 << 16;

  interface Parser<T> {
    T parse(InputStream content) throws IOException;
  }

  static StoredBackup find(BackupPlugin.Place place, String name) throws IOException {
    try (BackupStore store = place.open(ProcessResources.SHARED)) {
      String address = store.describe(name);
      byte[] manifest = store.manifest(name);
      if (manifest == null) {
        throw new IOException("backup not found: " + address);
      }
      return new StoredBackup(place, name, address, BackupManifest.decode(address, manifest));
    }
  }

  /** Opens the content without checking it against the manifest. */
  InputStream open() throws IOException {
    BackupStore store = place.open(ProcessResources.SHARED);
    try {
      return new BufferedInputStream(store.content(name), BUFFER_BYTES) {
        @Override
        public void close() throws IOException {
          try (store) {
            super.close();
          }
        }
      };
    } catch (IOException | RuntimeException e) {
      store.close();
      throw e;
    }
  }

  /**
   * Parses the content, and checks it against the manifest if the parser reaches its end.
   *
   * @throws UncheckedIOException if the backup is damaged or cannot be read, so that a caller can
   *     distinguish this from a failure of its own writes
   */
  <T> T read(BackupProgress progress, Parser<T> parser) throws IOException {
    try (InputStream in = open()) {
      var content =
          new CheckedContent(address, in, manifest.sizeBytes(), manifest.sha256(), progress);
      try {
        return parser.parse(content);
      } catch (SnapshotMismatchException e) {
        content.prove(); // The checksum shows whether it is damaged or from a later release.
        throw e;
      } catch (CorruptSnapshot e) {
        content.prove(); // A checksum mismatch is the clearer error.
        throw new UncheckedIOException(new DamagedBackup(address, String.valueOf(e.getMessage())));
      }
    }
  }

  SnapshotHeader header() throws IOException {
    try {
      return read(BackupProgress.NONE, content -> new SnapshotInput(content).header());
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /** Reads the whole backup, and returns its manifest. */
  BackupManifest verify(BackupProgress progress) throws IOException {
    try {
      return read(progress, this::verifySections);
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  private BackupManifest verifySections(InputStream content) throws IOException {
    SnapshotInput snapshot = new SnapshotInput(new BufferedInputStream(content, BUFFER_BYTES));
    SnapshotHeader header = snapshot.header();
    if (!header.group().equals(manifest.group())
        || header.slot() != manifest.slot()
        || header.lastIndex() != manifest.index()) {
      throw new CorruptSnapshot("the snapshot header does not match the manifest: " + header);
    }
    for (SnapshotSection section : snapshot.sections()) {
      snapshot.openSection(section).close(); // Closing the section reads and verifies all of it.
    }
    snapshot.finish();
    return manifest;
  }
}
