// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OptionsTest {
  private static Options parse(String typed) {
    List<String> arguments = new ArrayList<>(List.of("queue"));
    if (!typed.isEmpty()) {
      arguments.addAll(List.of(typed.split(" ")));
    }
    return Options.parse(arguments);
  }

  @Test
  void defaultDurationDependsOnChaos() {
    assertThat(parse("").time()).isEqualTo(Duration.ofSeconds(5));
    assertThat(parse("--chaos").time()).isEqualTo(Duration.ofMinutes(1));
    assertThat(parse("--chaos --seconds 7").time()).isEqualTo(Duration.ofSeconds(7));
    assertThat(parse("--backend s3").config()).exists().hasFileName("s3.conf");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --caos          | --caos is not a valid option
          --backend zab   | --backend must be one of paxos, raft, s3, vsr, not zab
          --backend       | --backend must be one of paxos, raft, s3, vsr, not nothing
          --seconds 0     | --seconds must be a number from 1 to 1000000, not 0
          --port http     | --port must be a number from 1 to 65000, not http
          """)
  void rejectsInvalidOptions(String typed, String sentence) {
    assertThatThrownBy(() -> parse(typed)).hasMessage(sentence);
  }
}
