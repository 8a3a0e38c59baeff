// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.objectstore;

import io.quorate.core.protocol.ObjectResult;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of an executed request.
 *
 * @param before the previous content of the key, or null if absent
 * @param after the new content of the key, or null if absent
 * @param result the response, which may not reach the sender
 */
public record Execution(
    SimRequest request, byte @Nullable [] before, byte @Nullable [] after, ObjectResult result) {

  /** Returns true if the request stored or deleted an object. */
  public boolean changed() {
    return result instanceof ObjectResult.Stored
        || (result instanceof ObjectResult.Deleted && before != null);
  }
}
