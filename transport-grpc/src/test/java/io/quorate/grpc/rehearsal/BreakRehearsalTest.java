// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.quorate.grpc.rehearsal.BreakRehearsal.Break;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** If gRPC ended the stream in another way, the wrong code would be warm, and nobody would know. */
final class BreakRehearsalTest {
  @Test
  void aConnectionEndsWithoutAGoodbye() throws IOException {
    Status told = BreakRehearsal.play(Break.END);
    assertThat(told.getCode()).isEqualTo(Status.Code.UNAVAILABLE);
    assertThat(told.getDescription()).contains("Network closed for unknown reason");
  }

  @Test
  void aConnectionIsReset() throws IOException {
    Status told = BreakRehearsal.play(Break.RESET);
    assertThat(told.getCode()).isEqualTo(Status.Code.UNAVAILABLE);
    assertThat(told.getCause()).hasMessage("Connection reset by peer");
  }
}
