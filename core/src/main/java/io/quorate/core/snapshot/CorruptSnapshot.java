// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.snapshot;

import java.io.IOException;

/** Thrown if a snapshot is damaged. Another copy may be intact. */
public final class CorruptSnapshot extends IOException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception whose message gives the failed check and the value found. */
  public CorruptSnapshot(String message) {
    super(message);
  }
}
