// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.shared;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.runtime.Observer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class HaltSwitchTest {
  private final List<String> told = new ArrayList<>();
  private final List<String> ended = new ArrayList<>();
  private final HaltSwitch halt =
      new HaltSwitch(new Listening(), (role, why) -> ended.add(role + ": " + why));

  @Test
  void whatStandsAsideIsToldApartFromAFault() {
    halt.standAside("the data directory is outdated");

    assertThat(halt.halted()).isTrue();
    assertThat(halt.aside()).isTrue();
    assertThat(halt.sentence())
        .isEqualTo("the replica is excluded from its group: the data directory is outdated");
    assertThat(told).containsExactly("excluded: the data directory is outdated");
    assertThat(ended).containsExactly("RECOVERING: the data directory is outdated");
  }

  @Test
  void theFirstReasonStays() {
    halt.halt("the disk failed");
    halt.standAside("too late");
    halt.close();

    assertThat(halt.aside()).isFalse();
    assertThat(halt.sentence()).isEqualTo("the replica halted: the disk failed");
    assertThat(told).containsExactly("halt: the disk failed");
    assertThat(ended).containsExactly("HALTED: the disk failed");
  }

  private final class Listening implements Observer {

    @Override
    public void onHalt(String reason) {
      told.add("halt: " + reason);
    }

    @Override
    public void onStandAside(String reason) {
      told.add("excluded: " + reason);
    }
  }
}
