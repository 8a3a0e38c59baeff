// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.port.ObjectStore;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Wraps an object store with blocking and asynchronous calls for tests. Idempotent requests can be
 * retried after transient failures.
 */
final class ObjectStoreTestClient {
  static final long TIMEOUT_NANOS = 20_000_000_000L;
  private static final int ATTEMPTS_MAX = 50;

  private final ObjectStoreHarness bucket;
  private final ObjectStore store;

  ObjectStoreTestClient(ObjectStoreHarness bucket, ObjectStore store) {
    this.bucket = bucket;
    this.store = store;
  }

  /** An in-flight request that counts its responses. */
  static final class PendingRequest implements ObjectStore.Listener {
    private final AtomicReference<@Nullable ObjectResult> result = new AtomicReference<>();
    private final AtomicInteger responseCount = new AtomicInteger();

    @Override
    public void onDone(ObjectResult done) {
      result.set(done);
      responseCount.incrementAndGet();
    }

    boolean isDone() {
      return responseCount.get() > 0;
    }

    /** Returns the result, and asserts that there was exactly one response. */
    ObjectResult result() {
      assertThat(responseCount.get()).as("number of responses to one request").isEqualTo(1);
      return Objects.requireNonNull(result.get());
    }
  }

  /** Sends a request without waiting for the result. */
  PendingRequest sendAsync(ObjectRequest request) {
    PendingRequest call = new PendingRequest();
    store.submit(request, TIMEOUT_NANOS, call);
    return call;
  }

  /** Sends a request once and returns the result. */
  ObjectResult callOnce(ObjectRequest request) {
    return await(List.of(sendAsync(request))).get(0);
  }

  /** Waits for the results of all calls. */
  List<ObjectResult> await(List<PendingRequest> calls) {
    assertThat(bucket.await(() -> calls.stream().allMatch(PendingRequest::isDone)))
        .as("all requests complete")
        .isTrue();
    List<ObjectResult> results = new ArrayList<>();
    for (PendingRequest call : calls) {
      results.add(call.result());
    }
    return results;
  }

  /** Sends an idempotent request, retrying after transient failures. */
  ObjectResult callWithRetries(ObjectRequest request) {
    ObjectResult result = callOnce(request);
    for (int attempt = 1; attempt < ATTEMPTS_MAX && !isDefinite(result); attempt++) {
      result = callOnce(request);
    }
    return result;
  }

  /** Returns true unless the result is a transient failure. */
  static boolean isDefinite(ObjectResult result) {
    return !result.isTransient();
  }

  /** Reads an object that must exist. */
  ObjectResult.Found read(String key) {
    ObjectResult result = callWithRetries(new ObjectRequest.Get(key, null));
    assertThat(result).as("read of " + key).isInstanceOf(ObjectResult.Found.class);
    return (ObjectResult.Found) result;
  }

  /** Creates an object and returns its ETag. */
  String create(String key, byte[] bytes) {
    return writeAndGetEtag(new ObjectRequest.Create(key, bytes));
  }

  /** Executes a write that must succeed, and returns the new ETag. */
  String writeAndGetEtag(ObjectRequest request) {
    ObjectResult result = callOnce(request);
    assertThat(result).as("write of " + request.key()).isInstanceOf(ObjectResult.Stored.class);
    return ((ObjectResult.Stored) result).etag();
  }

  /** Lists all keys with a prefix, following pagination. */
  List<ObjectResult.Item> list(String prefix) {
    List<ObjectResult.Item> items = new ArrayList<>();
    String continuation = null;
    do {
      ObjectResult page = callWithRetries(new ObjectRequest.List(prefix, continuation));
      assertThat(page).isInstanceOf(ObjectResult.Listed.class);
      ObjectResult.Listed listed = (ObjectResult.Listed) page;
      items.addAll(listed.items());
      continuation = listed.continuation();
    } while (continuation != null);
    return items;
  }
}
