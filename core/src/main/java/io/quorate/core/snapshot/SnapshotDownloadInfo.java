// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.snapshot;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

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
    private static final int FIXED_BYTES = 2 * Long.BYTES + Integer.BYTES;

    /** Encodes this request. */
    public byte[] encode() {
      byte[] name = id.getBytes(StandardCharsets.UTF_8);
      return ByteBuffer.allocate(FIXED_BYTES + name.length)
          .putLong(clientId)
          .putLong(offset)
          .putInt(bytesMax)
          .put(name)
          .array();
    }

    /**
     * Decodes the result of {@link #encode}.
     *
     * @throws IllegalArgumentException if the input is malformed
     */
    public static Query decode(byte[] bytes) {
      if (bytes.length < FIXED_BYTES) {
        throw new IllegalArgumentException("snapshot download request is truncated");
      }
      ByteBuffer in = ByteBuffer.wrap(bytes);
      long clientId = in.getLong();
      long offset = in.getLong();
      int limit = in.getInt();
      String id =
          new String(bytes, FIXED_BYTES, bytes.length - FIXED_BYTES, StandardCharsets.UTF_8);
      return new Query(clientId, id, offset, limit);
    }
  }

  /** Encodes this description. */
  public byte[] encode() {
    byte[] name = id.getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(Long.BYTES + Integer.BYTES + sha256.length + name.length)
        .putLong(sizeBytes)
        .putInt(sha256.length)
        .put(sha256)
        .put(name)
        .array();
  }

  /**
   * Decodes the result of {@link #encode}.
   *
   * @throws IllegalArgumentException if the input is malformed
   */
  public static SnapshotDownloadInfo decode(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    try {
      long sizeBytes = in.getLong();
      int length = in.getInt();
      if (length < 0 || length > in.remaining()) {
        throw new IllegalArgumentException("snapshot metadata is truncated");
      }
      byte[] sha256 = new byte[length];
      in.get(sha256);
      byte[] name = new byte[in.remaining()];
      in.get(name);
      return new SnapshotDownloadInfo(new String(name, StandardCharsets.UTF_8), sizeBytes, sha256);
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("snapshot metadata is truncated", e);
    }
  }
}
