// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.sim.contract.Await;
import org.junit.jupiter.api.Test;

final class TestProcessTest {
  private static TestProcess.Builder shell(String script) {
    return TestProcess.command("sh", "-c", script).name("script");
  }

  @Test
  void metadataServiceStaysDisabled() {
    assertThat(shell("echo $AWS_EC2_METADATA_DISABLED").unset("AWS_.*").run()).isEqualTo("true\n");
  }

  @Test
  void failuresShowBothStreams() {
    try (TestProcess child = shell("echo 50% done; echo broken >&2; exit 3").start()) {
      assertThatThrownBy(child::awaitSuccess)
          .hasMessageContainingAll("status 3", "50% done", "broken");
      assertThatThrownBy(() -> child.awaitLine("ready"))
          .hasMessageContainingAll("50% done", "broken");
    }
  }

  /** An orphan may remain as a zombie, which counts as alive but has no command. */
  @Test
  void closeKillsDescendants() {
    ProcessHandle descendant;
    try (TestProcess child = shell("sleep 300 & echo $!; wait").start()) {
      descendant = ProcessHandle.of(Long.parseLong(child.awaitLine(""))).orElseThrow();
    }
    Await.until("the descendant has exited", () -> descendant.info().command().isEmpty());
  }
}
