// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.recovery;

import io.quorate.cli.support.FormatUtils;
import io.quorate.cli.support.ProgressBar;
import io.quorate.cli.support.Terminal;
import io.quorate.node.backup.BackupProgress;
import java.io.PrintWriter;
import org.jspecify.annotations.Nullable;

/** Shows a progress bar for a backup once the transfer starts and the total size is known. */
final class BackupProgressBar implements BackupProgress {
  private final PrintWriter err;
  private @Nullable ProgressBar bar;
  private long done;

  BackupProgressBar(PrintWriter err) {
    this.err = err;
  }

  @Override
  public void begins(String what) {
    if (Terminal.isInteractive()) {
      err.println(what);
    }
  }

  @Override
  public void at(long doneBytes, long totalBytes) {
    ProgressBar present = bar;
    if (present == null) {
      present = new ProgressBar(err, totalBytes, 0, FormatUtils::formatBytes);
      bar = present;
    }
    done = doneBytes;
    present.update(doneBytes);
  }

  void finish() {
    ProgressBar present = bar;
    if (present != null) {
      present.finish(done);
    }
  }
}
