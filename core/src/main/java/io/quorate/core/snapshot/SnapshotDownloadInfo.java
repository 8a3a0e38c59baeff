// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.snapshot;

import io.quorate.core.log.ByteReader;
import io.quorate.core.log.ByteWriter;

/**
 * Describes a snapshot that a client downloads from a replica in chunks.
 *
 * @param id the snapshot id; see {@link io.quorate.core.log.SnapshotRef}
 * @param sizeBytes the length of the whole stream
 * @param sha256 the hash of the whole stream
 */
public record SnapshotDownloadInfo(String id, long sizeBytes, byte[] sha256) {
  /**
   * The error message returned while another snapshot is being written. Clients match on this text
   * to decide whether to retry, so it must not change.
   */
  public static final String IN_PROGRESS = "a snapshot is already being written";

  /** The maximum chunk size. */
  public static final int CHUNK_BYTES_MAX = 512 << 10;

  /**
   * A request for the description of the newest snapshot, or for a chunk.
   *
   * @param clientId a random client id; the snapshot is retained while this client keeps sending
   *     requests
   * @param id the snapshot id, or empty to look up the newest snapshot
   * @param offset the offset of the chunk
   * @param bytesMax the maximum chunk size; the replica may return less
   */
  public record Query(long clientId, String id, long offset, int bytesMax) {

    /** Encodes this request. */
    public byte[] encode() {
      return new ByteWriter()
          .putLong(clientId)
          .putText(id)
          .putLong(offset)
          .putInt(bytesMax)
          .toBytes();
    }

    /**
     * Decodes the result of {@link #encode}.
     *
     * @throws IllegalArgumentException if the input is malformed
     */
    public static Query decode(byte[] bytes) {
      var in = ByteReader.of(bytes, "the snapshot download request");
      return new Query(in.getLong(), in.getText(), in.getLong(), in.getInt());
    }
  }

  /** Encodes this description. */
  public byte[] encode() {
    return new ByteWriter().putText(id).putLong(sizeBytes).putBytes(sha256).toBytes();
  }

  /**
   * Decodes the result of {@link #encode}.
   *
   * @throws IllegalArgumentException if the input is malformed
   */
  public static SnapshotDownloadInfo decode(byte[] bytes) {
    var in = ByteReader.of(bytes, "the snapshot metadata");
    return new SnapshotDownloadInfo(in.getText(), in.getLong(), in.getBytes());
  }
}
