// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli;

import io.quorate.cli.support.Subcommand;
import picocli.CommandLine.Command;

/** {@code quorate version}: equivalent to {@code quorate --version}. */
@Command(name = "version", description = "Prints the version of Quorate.", helpCommand = true)
final class VersionCommand extends Subcommand {
  @Override
  public Integer call() {
    spec().root().commandLine().printVersionHelp(out());
    return 0;
  }
}
