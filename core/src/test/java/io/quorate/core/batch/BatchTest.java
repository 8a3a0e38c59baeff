// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.batch;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.log.CommandKind;
import io.quorate.core.port.SubmitRequest;
import org.junit.jupiter.api.Test;

final class BatchTest {
  @Test
  void reportsABackendSwitchAmongOtherCommands() {
    Batch batch = new Batch(64, 4, 0, 0);
    append(batch, CommandKind.PLAIN);
    assertThat(batch.switchesBackend()).isFalse();

    append(batch, CommandKind.SEAL);
    append(batch, CommandKind.PLAIN);

    assertThat(batch.switchesBackend()).isTrue();
  }

  private static void append(Batch batch, CommandKind kind) {
    batch.append(SubmitRequest.of(kind, new byte[1]), null, 0);
  }
}
