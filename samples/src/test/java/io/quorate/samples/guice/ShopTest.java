// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.guice;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.contract.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class ShopTest {
  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos", "s3"})
  void runsOnEveryBackend(String backend, @TempDir Path directory) throws InterruptedException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();

    ShopMain.run(backend, directory, FreePorts.address(), new PrintStream(out, true, UTF_8));

    assertThat(out.toString(UTF_8).lines())
        .containsExactly("charged ann 120", "ann has paid 120 on " + backend);
  }
}
