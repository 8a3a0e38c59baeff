// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.backup;

import io.quorate.api.error.Overloaded;
import io.quorate.api.error.ReadRefused;
import io.quorate.core.port.Gateway;
import io.quorate.core.snapshot.BlockInputStream;
import io.quorate.core.snapshot.SnapshotDownloadInfo;
import io.quorate.core.snapshot.SnapshotHeader;
import io.quorate.core.snapshot.SnapshotInput;
import io.quorate.node.client.AdminRequest;
import io.quorate.node.client.Waits;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Streams the latest snapshot of a replica, prefetching several chunks. Failed requests are retried
 * for a limited time, because connections recover automatically. Not thread-safe.
 *
 * @hidden
 */
public final class LentSnapshot extends BlockInputStream {
  private static final int PREFETCH_CHUNKS = 4;
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(20);
  private static final Duration RETRY_DELAY = Duration.ofMillis(200);

  /**
   * The maximum time to retry a request. It is well below the time for which a replica retains a
   * snapshot that is not being read.
   */
  private static final long RETRY_TIMEOUT_NANOS = Duration.ofSeconds(40).toNanos();

  private record ChunkRequest(long offset, CompletableFuture<byte[]> response) {}

  private final String replica;
  private final Gateway gateway;
  private final long clientId;
  private final SnapshotDownloadInfo info;
  private final ArrayDeque<ChunkRequest> prefetched = new ArrayDeque<>();
  private long requestedOffset;

  /** The first chunk, from {@link #header} until it is read. */
  private byte @Nullable [] peeked;

  private LentSnapshot(String replica, Gateway gateway, long clientId, SnapshotDownloadInfo info) {
    this.replica = replica;
    this.gateway = gateway;
    this.clientId = clientId;
    this.info = info;
  }

  /**
   * Opens the latest snapshot of a replica.
   *
   * @param replica the replica's name, for error messages
   * @param clientId a unique id for this reader
   * @throws IOException if the replica is unreachable or has no snapshot
   */
  public static LentSnapshot newest(String replica, Gateway gateway, long clientId)
      throws IOException {
    var query = new SnapshotDownloadInfo.Query(clientId, "", 0, 0);
    byte[] response = await(replica, gateway, query, AdminRequest.of(query).sendTo(gateway));
    try {
      return new LentSnapshot(replica, gateway, clientId, SnapshotDownloadInfo.decode(response));
    } catch (IllegalArgumentException e) {
      throw new IOException(replica + " sent an invalid response: " + e.getMessage(), e);
    }
  }

  /** Returns the length of the snapshot. */
  public long sizeBytes() {
    return info.sizeBytes();
  }

  /** Returns the hash of the whole snapshot. */
  public byte[] sha256() {
    return info.sha256();
  }

  /** Returns the snapshot header. Must be called before reading from the stream. */
  public SnapshotHeader header() throws IOException {
    byte[] chunk = nextBlock();
    if (chunk == null) {
      throw new IOException("the snapshot of " + replica + " is empty");
    }
    peeked = chunk;
    return new SnapshotInput(new ByteArrayInputStream(chunk)).header();
  }

  @Override
  protected byte @Nullable [] nextBlock() throws IOException {
    byte[] chunk = peeked;
    peeked = null;
    return chunk != null ? chunk : download();
  }

  private byte @Nullable [] download() throws IOException {
    while (requestedOffset < info.sizeBytes() && prefetched.size() < PREFETCH_CHUNKS) {
      prefetched.add(
          new ChunkRequest(
              requestedOffset, AdminRequest.of(query(requestedOffset)).sendTo(gateway)));
      requestedOffset += SnapshotDownloadInfo.CHUNK_BYTES_MAX;
    }
    ChunkRequest first = prefetched.poll();
    if (first == null) {
      return null;
    }
    byte[] chunk = await(replica, gateway, query(first.offset), first.response);
    long expected = Math.min(SnapshotDownloadInfo.CHUNK_BYTES_MAX, info.sizeBytes() - first.offset);
    if (chunk.length != expected) {
      throw new IOException(
          replica + " sent " + chunk.length + " bytes of snapshot data, expected " + expected);
    }
    return chunk;
  }

  private SnapshotDownloadInfo.Query query(long offset) {
    return new SnapshotDownloadInfo.Query(
        clientId, info.id(), offset, SnapshotDownloadInfo.CHUNK_BYTES_MAX);
  }

  private static byte[] await(
      String replica,
      Gateway gateway,
      SnapshotDownloadInfo.Query query,
      CompletableFuture<byte[]> first)
      throws IOException {
    CompletableFuture<byte[]> response = first;
    long started = System.nanoTime();
    while (true) {
      try {
        return Waits.on(response, RESPONSE_TIMEOUT);
      } catch (ExecutionException e) {
        Throwable refused = Waits.cause(e);
        if (AdminRequest.isRefusal(refused)) {
          throw new IOException(replica + " cannot provide a backup: " + refused.getMessage(), e);
        }
        boolean retryable = refused instanceof ReadRefused || refused instanceof Overloaded;
        if (!retryable || System.nanoTime() - started > RETRY_TIMEOUT_NANOS) {
          throw new IOException(replica + ": " + refused.getMessage(), e);
        }
      }
      Waits.pause(RETRY_DELAY);
      response = AdminRequest.of(query).sendTo(gateway);
    }
  }
}
