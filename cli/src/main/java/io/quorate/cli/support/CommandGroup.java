// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.support;

/** A command that only has subcommands. If no subcommand is given, it prints its help. */
public abstract class CommandGroup extends Subcommand {
  @Override
  public final Integer call() {
    spec().commandLine().usage(out());
    return 0;
  }
}
