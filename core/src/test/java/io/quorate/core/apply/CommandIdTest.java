// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

final class CommandIdTest {
  @Test
  void combinesIndexAndPayloadChecksum() {
    CommandId id = CommandId.of(4711, "123456789".getBytes(StandardCharsets.UTF_8));

    assertThat(id).hasToString("4711-e3069283");
    assertThat(CommandId.parse("4711-E3069283")).isEqualTo(id);
    assertThat(CommandId.parse("1-0000000a")).hasToString("1-0000000a");
  }

  @Test
  void rejectsMalformedId() {
    for (String text : List.of("", "4711", "0-e3069283", "1-e306", "9".repeat(19) + "-e3069283")) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> CommandId.parse(text))
          .withMessageContaining("is not a valid command id");
    }
  }
}
