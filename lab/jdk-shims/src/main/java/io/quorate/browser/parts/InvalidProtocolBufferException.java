// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.parts;

import java.io.IOException;

/** These bytes are no message. */
public class InvalidProtocolBufferException extends IOException {
  private static final long serialVersionUID = 1L;

  /** Says why. */
  public InvalidProtocolBufferException(String message) {
    super(message);
  }
}
