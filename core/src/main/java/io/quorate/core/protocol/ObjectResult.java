// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.protocol;

import org.jspecify.annotations.Nullable;

/** The outcome of one attempt at an {@link ObjectRequest}. */
public sealed interface ObjectResult {
  /** Returns true if the failure is transient, so that a retry may succeed. */
  default boolean isTransient() {
    return this instanceof Unclear || this instanceof Throttled || this instanceof Conflict;
  }

  /** The write took effect at some point between the request and this result. */
  record Stored(String etag) implements ObjectResult {}

  /** The object was deleted, or did not exist. */
  record Deleted() implements ObjectResult {}

  /** A read found the object. */
  record Found(byte[] bytes, String etag) implements ObjectResult {}

  /** HTTP 304: the object still has the ETag given in the request. */
  record Unchanged() implements ObjectResult {}

  /** HTTP 404: the object does not exist. If the request was a replace, nothing was written. */
  record Absent() implements ObjectResult {}

  /**
   * HTTP 412: the condition did not hold. This does not prove that another writer won, because an
   * earlier attempt by this replica may have written the object.
   */
  record PreconditionFailed() implements ObjectResult {}

  /** HTTP 409: the attempt conflicted with a concurrent request and wrote nothing. */
  record Conflict() implements ObjectResult {}

  /**
   * HTTP 503 SlowDown or 429: the store is throttling requests. The outcome is unknown, as with
   * {@link Unclear}.
   */
  record Throttled() implements ObjectResult {}

  /**
   * The outcome is unknown after HTTP 500, a timeout or a lost connection. The request may have
   * been executed, or may still be executed at any later time.
   *
   * @param what a description of the failure
   */
  record Unclear(String what) implements ObjectResult {}

  /**
   * The store rejected the request and wrote nothing. Retrying does not help. Causes include
   * missing permissions, a missing bucket, clock skew, a bad signature and a full store.
   *
   * @param what a description of the problem and the fix
   * @param full whether the store is out of space
   */
  record Refused(String what, boolean full) implements ObjectResult {
    /** Creates a refusal that is not caused by a full store. */
    public Refused(String what) {
      this(what, false);
    }
  }

  /** One page of a listing. */
  record Listed(java.util.List<Item> items, @Nullable String continuation)
      implements ObjectResult {}

  /** One object in a listing. */
  record Item(String key, long sizeBytes) {}
}
