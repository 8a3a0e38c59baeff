// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.CommandResult;
import org.junit.jupiter.api.Test;

final class BenchCommandTest {
  @Test
  void helpDescribesTheCommand() {
    CommandResult.of("bench", "--help")
        .assertSucceeds()
        .startsWith("Usage: quorate bench")
        .contains("--all", "QUORATE_CLASSPATH");
  }

  @Test
  void argumentsReachTheRunner() {
    CommandResult.of("bench", "-l", "Slab").assertSucceeds();
    assertThat(CommandResult.of("bench", "-l", "Slab", "--all").code()).isEqualTo(2);
  }
}
