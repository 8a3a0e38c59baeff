// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.kv;

/** Thrown when the store rejects a request. The request had no effect. */
public final class KvRefused extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception with a one-sentence reason. */
  public KvRefused(String message) {
    super(message, null, false, false);
  }
}
