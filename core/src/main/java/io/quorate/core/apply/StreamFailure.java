// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The first failure of a stream that application code uses. That code may hide the exception, as a
 * {@code PrintWriter} does, so it is thrown again by every later operation and after the call.
 */
final class StreamFailure {
  private @Nullable Throwable failure;

  /** Records a failure, unless there was an earlier one. */
  void record(Throwable cause) {
    if (failure == null) {
      failure = cause;
    }
  }

  void rethrow() throws IOException {
    if (failure instanceof IOException checked) {
      throw checked;
    }
    if (failure instanceof RuntimeException unchecked) {
      throw unchecked;
    }
    if (failure instanceof Error error) {
      throw error;
    }
  }
}
