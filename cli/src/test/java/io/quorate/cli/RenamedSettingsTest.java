// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.NodeId;
import io.quorate.node.BackendSwitchOptions;
import io.quorate.node.ConfigBuilder;
import io.quorate.node.QuorateConfig;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that a configuration rejects the former names of settings, and suggests the current ones.
 */
class RenamedSettingsTest {
  private static QuorateConfig parse(String backend, String settings) {
    return QuorateConfig.parse(
        """
        quorate {
          group = orders, members.n1 = "127.0.0.1:7101", s3.bucket = orders, backend = %s
          %s { %s }
        }
        """
            .formatted(backend, backend, settings),
        NodeId.of("n1"));
  }

  @ParameterizedTest
  @CsvSource({
    "raft, patience-max, election-timeout-max, 7 s",
    "paxos, patience-max, election-timeout-max, 7 s",
    "vsr, patience-max, view-change-timeout-max, 7 s",
    "raft, rest, idle-heartbeat-delay, 2 s",
    "vsr, rest, idle-heartbeat-delay, 2 s",
    "vsr, ahead-bytes-max, out-of-order-bytes-max, 7 KiB",
    "paxos, ahead-bytes-max, out-of-order-bytes-max, 7 KiB",
    "s3, rank-stagger, takeover-stagger, 700 ms",
    "s3, tail-quiet, log-idle-timeout, 7 s",
    "s3, forget-after, member-timeout, 7 min"
  })
  void suggestsTheCurrentName(String backend, String former, String current, String value) {
    String advice = "is not a known key; did you mean quorate." + backend + "." + current + "?";
    ConfigBuilder target = QuorateConfig.builder().set(backend + "." + former, value);

    assertThatThrownBy(() -> parse(backend, former + " = " + value)).hasMessageEndingWith(advice);
    assertThatThrownBy(() -> BackendSwitchOptions.to(backend, target)).hasMessageEndingWith(advice);
    assertThat(parse(backend, current + " = " + value).effective())
        .contains(backend + "." + current + " = " + value);
  }

  @ParameterizedTest
  @CsvSource({"raft, election-timeout-max", "vsr, view-change-timeout-max"})
  void rejectsAMaximumBelowTheTimeout(String backend, String key) {
    assertThatThrownBy(() -> parse(backend, key + " = 1 ms"))
        .hasMessageStartingWith("quorate." + backend + "." + key + " must be at least");
  }
}
