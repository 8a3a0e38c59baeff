// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.backup;

import java.io.IOException;

/** Thrown when a backup is corrupt. The message names the backup and the problem. */
public final class DamagedBackup extends IOException {
  private static final long serialVersionUID = 1L;

  /**
   * Creates an exception for the named backup.
   *
   * @param what the problem, which follows "is damaged: " in the message
   */
  public DamagedBackup(String backup, String what) {
    super(backup + " is damaged: " + what);
  }
}
