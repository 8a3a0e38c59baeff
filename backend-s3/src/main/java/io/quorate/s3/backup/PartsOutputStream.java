// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.backup;

import io.quorate.core.protocol.ObjectRequest;
import io.quorate.s3.request.BlockingObjectStoreClient;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.Arrays;

/** Splits a stream into parts and uploads each as an object, several at a time. Not thread-safe. */
final class PartsOutputStream extends OutputStream {
  private static final int IN_FLIGHT_MAX = 3;

  /** Builds the upload request for each part. */
  interface RequestFactory {
    /** Returns the request for a part, numbered from 0. The bytes are not modified afterwards. */
    ObjectRequest write(int part, byte[] bytes);
  }

  private final BlockingObjectStoreClient blockingStore;
  private final int partBytes;
  private final RequestFactory requestFactory;
  private final ArrayDeque<BlockingObjectStoreClient.PendingRequest> inFlight = new ArrayDeque<>();
  private byte[] part = {};
  private int filled;
  private int parts;
  private long sizeBytes;

  PartsOutputStream(
      BlockingObjectStoreClient blockingStore, int partBytes, RequestFactory requestFactory) {
    this.blockingStore = blockingStore;
    this.partBytes = partBytes;
    this.requestFactory = requestFactory;
  }

  /**
   * Returns the number of parts whose upload has started. After the stream is closed, this is the
   * total number of parts.
   */
  int parts() {
    return parts;
  }

  long sizeBytes() {
    return sizeBytes;
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    sizeBytes += length;
    int from = offset;
    int remaining = length;
    while (remaining > 0) {
      if (part.length == 0) {
        part = new byte[partBytes];
      }
      int count = Math.min(remaining, partBytes - filled);
      System.arraycopy(bytes, from, part, filled, count);
      filled += count;
      from += count;
      remaining -= count;
      if (filled == partBytes) {
        uploadPart(part);
      }
    }
  }

  private void uploadPart(byte[] bytes) throws IOException {
    part = new byte[0];
    filled = 0;
    awaitInFlightAtMost(IN_FLIGHT_MAX - 1);
    inFlight.add(blockingStore.submit(requestFactory.write(parts++, bytes)));
  }

  /** Waits until at most {@code left} uploads are in flight. */
  private void awaitInFlightAtMost(int limit) throws IOException {
    while (inFlight.size() > limit) {
      var _ = blockingStore.awaitResult(inFlight.element());
      // Remove the upload from the queue only after it has finished, so that awaitUploads() still
      // waits for it if this thread is interrupted.
      inFlight.remove();
    }
  }

  /** Waits for all uploads to succeed or fail, so that the parts can then be deleted. */
  void awaitUploads() {
    for (BlockingObjectStoreClient.PendingRequest upload = inFlight.poll();
        upload != null;
        upload = inFlight.poll()) {
      blockingStore.awaitAttempt(upload);
    }
  }

  /** Uploads the remaining bytes and waits until all parts are stored. */
  @Override
  public void close() throws IOException {
    if (filled > 0) {
      uploadPart(Arrays.copyOf(part, filled));
    }
    awaitInFlightAtMost(0);
  }
}
