// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.api.statemachine.Codec;
import io.quorate.grpc.proto.Member;
import org.junit.jupiter.api.Test;

/** Tests the protobuf codec example in {@code docs/library.md}. */
class ProtobufCodecTest {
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
