// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.quorate.api.statemachine.Codec;
import io.quorate.grpc.proto.Member;
import org.junit.jupiter.api.Test;

/** Tests the protobuf codec example in {@code docs/using/record-encoding.md}. */
class ProtobufCodecTest {
  record Tagged(Struct tags) {}

  private static Tagged tagged(String first, String second) {
    Value yes = Value.newBuilder().setBoolValue(true).build();
    return new Tagged(Struct.newBuilder().putFields(first, yes).putFields(second, yes).build());
  }

  @Test
  void recordCodecSortsTheMapFieldsOfMessages() {
    Codec<Tagged> records = Codec.of(Tagged.class);
    byte[] bytes = records.encode(tagged("b", "a"));

    assertThat(bytes).isEqualTo(records.encode(tagged("a", "b")));
    assertThat(records.decode(bytes)).isEqualTo(tagged("a", "b"));
    assertThatThrownBy(() -> records.decode(new byte[] {(byte) 0x81, 0x41, 0x0a}))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("invalid protobuf message");
  }

  @Test
  void protobufMessageRoundTrips() {
    Codec<Member> codec = Codec.of(Member::toByteArray, Member::parseFrom);
    Member member = Member.newBuilder().setNode("n1").build();
    assertThat(codec.decode(codec.encode(member))).isEqualTo(member);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> codec.decode(new byte[] {10, 100}))
        .withMessageStartingWith("the bytes cannot be decoded: ");
  }
}
