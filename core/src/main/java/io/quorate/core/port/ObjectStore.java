// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.port;

import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * An object store with conditional writes, such as S3, a directory or a simulated store. Reads must
 * see every write that completed before they started, and {@code Create} and {@code Replace} must
 * be atomic per key. Nothing else is assumed.
 */
public interface ObjectStore extends AutoCloseable {

  /** A placeholder for backends that use no object store. */
  ObjectStore NONE =
      new ObjectStore() {
        @Override
        public void submit(ObjectRequest request, long timeoutNanos, Listener listener) {
          throw new IllegalStateException(
              "cannot access " + request.key() + ": this backend has no object store");
        }

        @Override
        public void close() {}
      };

  /** Receives the result of one request. */
  interface Listener {
    /** Called on any thread when the request completes. Must not block. */
    void onDone(ObjectResult result);
  }

  /**
   * Makes one attempt at the request, and calls the listener exactly once. The request times out
   * after {@code timeoutNanos}, which a store may extend while the transfer makes progress. A
   * request that times out is reported as {@code Unclear} and may still be executed. This method is
   * thread-safe, and never blocks, throws or retries.
   */
  void submit(ObjectRequest request, long timeoutNanos, Listener listener);

  /**
   * Returns request counts by kind and outcome (such as {@code create.stored}) and byte counts
   * ({@code bytes.up}, {@code bytes.down}). Thread-safe.
   */
  default SortedMap<String, Long> counters() {
    return new TreeMap<>();
  }

  /**
   * Returns the store's current time in nanoseconds since 1970, as far as its responses have shown
   * it. It counts as one vote on consensus time. This method is thread-safe, and sends no request.
   */
  default OptionalLong wallNanos() {
    return OptionalLong.empty();
  }

  /** Closes the store. Requests in flight complete as {@code Unclear}. */
  @Override
  void close();
}
