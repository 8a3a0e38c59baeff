// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.backup;

import io.quorate.core.protocol.ObjectRequest;
import io.quorate.s3.request.BlockingObjectStoreClient;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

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
  private final List<String> keys = new ArrayList<>();
  private byte[] part = {};
  private int filled;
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
    return keys.size();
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
    ObjectRequest request = requestFactory.write(keys.size(), bytes);
    keys.add(request.key());
    inFlight.add(blockingStore.submit(request));
  }

  /** Waits until at most {@code limit} uploads are in flight. */
  private void awaitInFlightAtMost(int limit) throws IOException {
    while (inFlight.size() > limit) {
      var _ = blockingStore.awaitResult(inFlight.element());
      // Remove the upload from the queue only after it has finished, so that discard() still
      // waits for it if this thread is interrupted.
      inFlight.remove();
    }
  }

  /**
   * Deletes the given objects and all parts on a best-effort basis, once the uploads have ended.
   */
  void discard(String... otherKeys) {
    inFlight.forEach(blockingStore::awaitAttempt);
    List<String> written = Stream.concat(Stream.of(otherKeys), keys.stream()).toList();
    BlockingObjectStoreClient.cleanUp(() -> blockingStore.deleteAll(written));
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
