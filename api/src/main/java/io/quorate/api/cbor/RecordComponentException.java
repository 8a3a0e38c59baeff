// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.cbor;

/** Wraps an error with the name of the record component that caused it. */
final class RecordComponentException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  RecordComponentException(String path, RuntimeException cause) {
    super(path + ": " + cause.getMessage(), cause);
  }
}
