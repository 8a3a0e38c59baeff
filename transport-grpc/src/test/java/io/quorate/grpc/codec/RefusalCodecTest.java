// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorate.api.NodeId;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class RefusalCodecTest {

  @ParameterizedTest
  @EnumSource
  void roundTripsThroughRecord(RefusalCode code) {
    Refusal leader = new Refusal(code, NodeId.of("n2"), "because of Öl");
    Refusal plain = Refusal.of(code, "");
    RecordBatch records = new RecordBatch(16);
    RefusalCodec.append(records, 5, leader);
    RefusalCodec.append(records, 6, plain);
    assertThat(records.advance()).isTrue();
    assertThat(records.type()).isEqualTo(RecordBatch.RecordType.REFUSED);
    assertThat(records.tag()).isEqualTo(5);
    assertThat(RefusalCodec.read(records)).isEqualTo(leader);
    assertThat(records.advance()).isTrue();
    assertThat(RefusalCodec.read(records)).isEqualTo(plain);
    assertThat(records.advance()).isFalse();
  }

  @ParameterizedTest
  @EnumSource
  void roundTripsThroughStatus(RefusalCode code) {
    Refusal refusal = Refusal.of(code, "why");
    StatusRuntimeException status = RefusalCodec.toStatus(refusal);
    assertThat(status.getStatus().isOk()).isFalse();
    assertThat(RefusalCodec.fromTrailers(status.getStatus(), status.getTrailers()))
        .isEqualTo(refusal);
  }

  @Test
  void numbersAreStable() {
    assertThat(IntStream.rangeClosed(1, 23).mapToObj(number -> RefusalCode.ofNumber(number).name()))
        .containsExactly(
            """
            COMMAND_FAILED RESULT_DROPPED STALE_SEQUENCE NOT_LEADER OVERLOADED TOO_LARGE
            OUT_OF_ORDER WINDOW_FULL SESSION_EXPIRED SESSION_LIMIT NOT_READY UNSUPPORTED HALTED
            CLOSED INDETERMINATE NOT_COMMITTED EPOCH_OVER SWITCHING NOT_AUTHORIZED
            MALFORMED_COMMAND VERSION_NOT_ACTIVE DISK_FULL ROLLED_BACK
            """
                .strip()
                .split("\\s+", -1));
  }

  @Test
  void statusOfTheTransportIsNoRefusal() {
    assertThat(RefusalCodec.fromTrailers(Status.DEADLINE_EXCEEDED, new Metadata())).isNull();
  }

  @Test
  void truncatesLongText() {
    RecordBatch records = new RecordBatch(16);
    RefusalCodec.append(records, 1, Refusal.of(RefusalCode.HALTED, "x".repeat(100_000)));
    records.advance();
    assertThat(RefusalCodec.read(records).text()).hasSize(4_096);
  }
}
