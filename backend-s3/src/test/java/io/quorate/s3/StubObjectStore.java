// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3;

import io.quorate.core.port.ObjectStore;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import java.util.function.Function;

/** A store that has nothing to close, so that a test can write it as a lambda. */
public interface StubObjectStore extends ObjectStore {
  @Override
  default void close() {}

  /** Returns a store that responds on the calling thread. */
  static StubObjectStore answering(Function<ObjectRequest, ObjectResult> handler) {
    return (request, timeoutNanos, listener) -> listener.onDone(handler.apply(request));
  }
}
