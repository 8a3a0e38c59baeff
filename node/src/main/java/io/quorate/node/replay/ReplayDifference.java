// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.replay;

/** Ends a replay at the first sign that the code is incompatible with the data. */
public final class ReplayDifference extends RuntimeException {
  private static final long serialVersionUID = 1L;

  ReplayDifference(String message) {
    super(message);
  }

  ReplayDifference(String message, Throwable cause) {
    super(message, cause);
  }
}
