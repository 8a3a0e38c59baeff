// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.log;

/** Thrown if an encoded entry fails validation. */
public final class CorruptEntry extends Exception {
  private static final long serialVersionUID = 1L;

  /** Creates an exception whose message gives the failed check and the value found. */
  public CorruptEntry(String message) {
    super(message);
  }
}
