// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.shared;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.protocol.StopReason;
import io.quorate.core.runtime.ReplicaObserver;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class HaltControllerTest {
  private final List<String> observed = new ArrayList<>();
  private final List<String> ended = new ArrayList<>();
  private final HaltController halt =
      new HaltController(new RecordingObserver(), (role, why) -> ended.add(role + ": " + why));

  @Test
  void exclusionIsDistinguishedFromHalt() {
    halt.stop(StopReason.DATA_LOST, "the data directory is outdated");

    assertThat(halt.isHalted()).isTrue();
    assertThat(halt.excluded()).isTrue();
    assertThat(halt.message())
        .isEqualTo("the replica is excluded from its group: the data directory is outdated");
    assertThat(observed).containsExactly("excluded: the data directory is outdated");
    assertThat(ended).containsExactly("RECOVERING: the data directory is outdated");
  }

  @Test
  void keepsFirstHaltReason() {
    halt.stop(StopReason.STORAGE_FAILED, "the disk failed");
    halt.stop(StopReason.REMOVED, "too late");
    halt.close();

    assertThat(halt.excluded()).isFalse();
    assertThat(halt.stopReason()).isEqualTo(StopReason.STORAGE_FAILED);
    assertThat(halt.message()).isEqualTo("the replica halted: the disk failed");
    assertThat(observed).containsExactly("halt: the disk failed");
    assertThat(ended).containsExactly("HALTED: the disk failed");
  }

  private final class RecordingObserver implements ReplicaObserver {

    @Override
    public void onHalt(String reason) {
      observed.add("halt: " + reason);
    }

    @Override
    public void onExcluded(String reason) {
      observed.add("excluded: " + reason);
    }
  }
}
