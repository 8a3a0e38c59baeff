// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.serve;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.serve.ServedGroup.State;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the answers of {@code /health} and {@code /ready} for a directory of groups. */
final class HostHealthTest {
  /** A state that starts with "+" belongs to a copy of another file. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # groups               | was ready | override | alive | ready | failed
          READY READY            | false     | false    | true  | true  | 0
          READY NEW              | false     | false    | true  | false | 0
          READY CATCHING_UP      | false     | true     | true  | false | 0
          READY JOINING          | false     | false    | true  | true  | 0
          READY REMOVED GONE     | false     | false    | true  | true  | 0
          READY FAILED FAILED    | false     | false    | true  | false | 2
          READY RETRYING         | false     | false    | true  | false | 1
          READY EXCLUDED         | false     | false    | true  | false | 1
          READY +FAILED          | false     | false    | true  | true  | 1
          READY FAILED EXCLUDED  | false     | true     | true  | true  | 2
          READY FAILED           | true      | false    | true  | true  | 1
          READY NEW CATCHING_UP  | true      | false    | true  | true  | 0
          FAILED EXCLUDED        | true      | true     | false | false | 2
          +FAILED +RETRYING      | false     | false    | false | false | 2
          """)
  void table(
      String states, boolean wasReady, boolean override, boolean alive, boolean ready, int failed) {
    HostHealth health = HostHealth.of(groups(states), wasReady, override);

    assertThat(health.alive()).as("alive").isEqualTo(alive);
    assertThat(health.ready()).as("ready").isEqualTo(ready);
    assertThat(health.failed()).isEqualTo(failed);
    assertThat(health.why().equals("ok")).as(health.why()).isEqualTo(ready);
  }

  @Test
  void namesTheFirstFailedFilesAndTheOverride() {
    HostHealth health = HostHealth.of(groups("NEW FAILED FAILED FAILED FAILED"), false, false);

    assertThat(health.why())
        .contains("1.conf, 2.conf, 3.conf and 1 more", "--ignore-failed-groups");
  }

  private static List<HostHealth.Group> groups(String states) {
    List<HostHealth.Group> groups = new ArrayList<>();
    for (String state : states.split(" ", -1)) {
      groups.add(
          new HostHealth.Group(
              groups.size() + ".conf",
              State.valueOf(state.replace("+", "")),
              state.startsWith("+")));
    }
    return groups;
  }
}
