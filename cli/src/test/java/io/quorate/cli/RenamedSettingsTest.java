// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.NodeId;
import io.quorate.node.QuorateConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that the former names of settings work as aliases. */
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
  void bothNamesHaveTheSameEffect(String backend, String former, String current, String value) {
    QuorateConfig config = parse(backend, former + " = " + value);

    assertThat(config.effective())
        .contains(backend + "." + current + " = " + value)
        .isEqualTo(parse(backend, current + " = " + value).effective());
    assertThat(config.agreement()).isEqualTo(parse(backend, "").agreement());
  }

  @Test
  void acceptsEqualValuesInDifferentUnits() {
    assertThat(parse("raft", "rest = 2000 ms, idle-heartbeat-delay = 2 s").effective())
        .contains("raft.idle-heartbeat-delay = 2 s");
  }

  @ParameterizedTest
  @CsvSource({"1 s", "soon"})
  void differentValuesGiveOneError(String value) {
    assertThatThrownBy(() -> parse("raft", "idle-heartbeat-delay = 2 s, rest = " + value))
        .hasMessage(
            "quorate.raft.idle-heartbeat-delay (line 3) is 2 s, but its former name"
                + " quorate.raft.rest (line 3) is %s. Remove one of them",
            value);
  }

  @Test
  void invalidValueIsReportedUnderTheNameInTheFile() {
    assertThatThrownBy(() -> parse("raft", "rest = 1 h"))
        .hasMessageStartingWith("quorate.raft.rest (line 3) must be between");
  }

  @ParameterizedTest
  @CsvSource({"raft, election-timeout-max", "vsr, view-change-timeout-max"})
  void rejectsAMaximumBelowTheTimeout(String backend, String key) {
    assertThatThrownBy(() -> parse(backend, key + " = 1 ms"))
        .hasMessageStartingWith("quorate." + backend + "." + key + " must be at least");
  }
}
