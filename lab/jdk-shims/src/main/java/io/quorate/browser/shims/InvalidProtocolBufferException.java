// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.shims;

import java.io.IOException;

/** Thrown when the input is not a valid protobuf message. */
public class InvalidProtocolBufferException extends IOException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception with the given message. */
  public InvalidProtocolBufferException(String message) {
    super(message);
  }
}
