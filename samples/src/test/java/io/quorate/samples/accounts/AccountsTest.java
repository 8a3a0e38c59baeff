// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.accounts;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.contract.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AccountsTest {
  @TempDir private Path directory;

  @Test
  void balancesSurviveRestart() throws IOException {
    String address = FreePorts.address();
    assertThat(run(address)).isEqualTo("ann has 300 cents left\nben has 200\n");
    assertThat(run(address)).isEqualTo("ann has 600 cents left\nben has 400\n");
  }

  private String run(String address) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    AccountsMain.run(directory, address, new PrintStream(bytes, true, StandardCharsets.UTF_8));
    return bytes.toString(StandardCharsets.UTF_8).replace("\r\n", "\n");
  }
}
