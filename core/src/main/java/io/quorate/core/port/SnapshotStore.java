// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.port;

import io.quorate.core.log.SnapshotRef;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Stores the most recent snapshots of one replica. After a crash, a snapshot is either complete or
 * absent from {@link #list}. Methods block, so the replica loop never calls them.
 */
public interface SnapshotStore extends AutoCloseable {

  /** Writes the content of a snapshot; called once. */
  interface Content {
    /** Writes the whole content to the stream. */
    void writeTo(OutputStream out) throws IOException;
  }

  /** Returns the complete snapshots in slot order. Damaged ones are logged and omitted. */
  List<SnapshotRef> list();

  /**
   * Lists the snapshots like {@link #list}, but may skip verifying the content. This avoids reading
   * every snapshot at startup, where the newest one is verified anyway while it is restored.
   */
  default List<SnapshotRef> found() {
    return list();
  }

  /** Returns the last of the snapshots that are {@linkplain #found found}, or null. */
  default @Nullable SnapshotRef newestFound() {
    List<SnapshotRef> all = found();
    return all.isEmpty() ? null : all.getLast();
  }

  /**
   * Allows {@link #list} to return existing snapshots without first verifying their checksums,
   * which speeds up startup. The caller must later verify the snapshots returned by {@link
   * #unverified}. Implementations may ignore this call.
   */
  default void deferVerification() {}

  /**
   * Returns the listed snapshots whose verification is still deferred, in slot order. Reading one
   * to its end with {@link #open} verifies it, or removes it from {@link #list} if it is damaged.
   */
  default List<SnapshotRef> unverified() {
    return List.of();
  }

  /**
   * Stores a local snapshot durably.
   *
   * @param draft the reference without size and SHA-256, which are computed while writing
   * @return the complete reference
   * @throws LogStore.NoSpace if the disk is full; no partial snapshot is left
   */
  SnapshotRef save(SnapshotRef draft, Content content);

  /**
   * Opens a snapshot. The stream throws at the first damaged block, or at the end if the overall
   * checksum is wrong.
   */
  InputStream open(SnapshotRef snapshot);

  /** Copies a whole snapshot, which also verifies it; see {@link #open}. */
  default void copy(SnapshotRef snapshot, OutputStream out) throws IOException {
    try (InputStream in = open(snapshot)) {
      var _ = in.transferTo(out);
    }
  }

  /**
   * Reads and verifies a chunk for a peer. Returns an empty array if the snapshot no longer exists.
   */
  byte[] readChunk(SnapshotRef snapshot, long offset, int bytesMax);

  /**
   * Writes a snapshot chunk received from a peer. Offset 0 restarts the transfer, and other
   * out-of-order chunks are ignored.
   *
   * @return the offset of the next chunk; {@link SnapshotRef#sizeBytes()} once the snapshot is
   *     verified, durable and listed; or 0 if its checksum is wrong and the transfer must restart
   * @throws LogStore.NoSpace if the disk is full; no partial snapshot is left
   */
  long receive(SnapshotRef snapshot, long offset, byte[] bytes);

  /**
   * Deletes abandoned partial snapshots, and all complete ones except the newest {@code keep} and
   * those in {@code pinned}. Pinned snapshots that do not exist are ignored.
   */
  void prune(int keep, List<SnapshotRef> pinned);

  /** Deletes old snapshots like {@link #prune(int, List)}, without pinning any. */
  default void prune(int keep) {
    prune(keep, List.of());
  }

  @Override
  void close();
}
