// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.files;

import java.io.IOException;

/** The cause of a failure to open a data directory that is already in use. */
public final class DirectoryLockedException extends IOException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception whose message names the directory and its user, but gives no advice. */
  public DirectoryLockedException(String message) {
    super(message);
  }
}
