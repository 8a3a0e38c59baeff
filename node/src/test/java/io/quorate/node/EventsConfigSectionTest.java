// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.events.EventRetentionConfig;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EventsConfigSectionTest {
  private static EventRetentionConfig parse(String settings) {
    return TestConfigs.with("events { " + settings + " }").replica().stateMachine().events();
  }

  @Test
  void readsSettings() {
    assertThat(parse("")).isEqualTo(EventRetentionConfig.DEFAULT);
    assertThat(
            parse(
                "retention-count = 5, retention-size = 1 KiB, retention-time = 7 d, durable ="
                    + " false"))
        .isEqualTo(new EventRetentionConfig(5, 1024, Duration.ofDays(7), false));
  }

  @ParameterizedTest
  @CsvSource({"retention-count, 0", "retention-size, 2 GiB", "retention-time, 4000 d"})
  void rejectsValuesOutOfRange(String key, String value) {
    assertThatThrownBy(() -> parse(key + " = " + value))
        .hasMessageContainingAll("quorate.events." + key, "between");
  }
}
