// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.layout;

/**
 * Thrown when an object is corrupt or its content does not match the key under which it is stored.
 */
public sealed class CorruptObjectException extends Exception permits NewerFormatException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception for the object at {@code key}. */
  public CorruptObjectException(String key, String reason) {
    super("object " + key + " cannot be used: " + reason);
  }

  /** Creates an exception for the object at {@code key}, with a cause. */
  public CorruptObjectException(String key, String reason, Throwable cause) {
    super("object " + key + " cannot be used: " + reason, cause);
  }
}
