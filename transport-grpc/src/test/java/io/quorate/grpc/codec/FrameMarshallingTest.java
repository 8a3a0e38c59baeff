// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.quorate.core.port.MessageCodec.WireMessage;
import io.quorate.grpc.proto.PeerHello;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that frames round-trip and that malformed input is rejected. */
final class FrameMarshallingTest {
  private static Frame parse(StreamType type, byte[] frame) {
    return type.parse(new ByteArrayInputStream(frame));
  }

  private static byte[] bytes(Supplier<InputStream> encode) throws IOException {
    InputStream stream = encode.get();
    assertThat(stream).isInstanceOf(KnownLength.class);
    int length = stream.available();
    ByteArrayOutputStream drained = new ByteArrayOutputStream();
    assertThat(((Drainable) stream).drainTo(drained)).isEqualTo(length);
    assertThat(drained.size()).isEqualTo(length);
    assertThat(stream.available()).isZero();
    assertThat(encode.get().readAllBytes()).isEqualTo(drained.toByteArray());
    return drained.toByteArray();
  }

  private static WireMessage message(Random random) {
    byte[] head = new byte[random.nextInt(40)];
    random.nextBytes(head);
    List<byte[]> attachments = new ArrayList<>();
    for (int i = random.nextInt(4); i > 0; i--) {
      byte[] attachment = new byte[random.nextInt(100)];
      random.nextBytes(attachment);
      attachments.add(attachment);
    }
    return new WireMessage(head, attachments);
  }

  @Test
  void messagesRoundTrip() throws IOException {
    Random random = new Random(7);
    for (int round = 0; round < 500; round++) {
      List<WireMessage> sent = new ArrayList<>();
      for (int i = random.nextInt(6); i >= 0; i--) {
        sent.add(message(random));
      }
      byte[] frame = bytes(() -> FrameCodec.encodeMessages(sent));
      Frame parsed = parse(StreamType.PEER, frame);
      assertThat(parsed).isInstanceOf(Frame.Messages.class);
      List<WireMessage> received = ((Frame.Messages) parsed).messages();
      assertThat(received).hasSameSizeAs(sent);
      for (int i = 0; i < sent.size(); i++) {
        assertThat(received.get(i).head()).isEqualTo(sent.get(i).head());
        assertThat(received.get(i).attachments())
            .containsExactlyElementsOf(sent.get(i).attachments());
      }
    }
  }

  @Test
  void encodingDoesNotCopyAttachments() throws IOException {
    byte[] attachment = {1, 2, 3};
    WireMessage message = new WireMessage(new byte[] {9}, List.of(attachment));
    InputStream stream = FrameCodec.encodeMessages(List.of(message));
    List<byte[]> written = new ArrayList<>();
    ((Drainable) stream)
        .drainTo(
            new java.io.OutputStream() {
              @Override
              public void write(int b) {
                throw new AssertionError("unexpected single-byte write");
              }

              @Override
              public void write(byte[] bytes, int offset, int length) {
                written.add(bytes);
              }
            });
    assertThat(written).hasSize(3);
    assertThat(written.get(1)).isSameAs(message.head());
    assertThat(written.get(2)).isSameAs(attachment);
  }

  @Test
  void detectsCorruptionOutsideAttachments() throws IOException {
    Random random = new Random(11);
    byte[] attachment = new byte[50];
    List<WireMessage> sent =
        List.of(
            new WireMessage(new byte[] {1, 2, 3}, List.of()),
            new WireMessage(new byte[20], List.of(attachment)));
    byte[] frame = bytes(() -> FrameCodec.encodeMessages(sent));
    for (int at = 0; at < frame.length; at++) {
      byte[] damaged = frame.clone();
      damaged[at] ^= (byte) (1 << random.nextInt(8));
      Frame parsed = parse(StreamType.PEER, damaged);
      boolean checked = at == 0 || (at >= 4 && at < frame.length - attachment.length);
      if (checked) {
        assertThat(parsed).as("bit flipped at %s", at).isInstanceOf(Frame.Malformed.class);
      } else {
        assertThat(parsed).as("bit flipped at %s", at).isInstanceOf(Frame.Messages.class);
      }
    }
    for (int length = 0; length < frame.length; length++) {
      Frame parsed = parse(StreamType.PEER, Arrays.copyOf(frame, length));
      assertThat(parsed).as("truncated at %s", length).isInstanceOf(Frame.Malformed.class);
    }
    assertThat(parse(StreamType.PEER, Arrays.copyOf(frame, frame.length + 1)))
        .isInstanceOf(Frame.Malformed.class);
  }

  @Test
  void rejectsRandomBytes() {
    Random random = new Random(13);
    for (int round = 0; round < 20_000; round++) {
      byte[] noise = new byte[random.nextInt(80)];
      random.nextBytes(noise);
      if (noise.length > 0) {
        noise[0] = (byte) (1 + random.nextInt(2));
      }
      assertThat(parse(StreamType.PEER, noise)).isInstanceOf(Frame.Malformed.class);
      assertThat(parse(StreamType.CLIENT, noise)).isInstanceOf(Frame.Malformed.class);
    }
  }

  @ParameterizedTest
  @EnumSource
  void handshakesRoundTrip(StreamType type) throws IOException {
    PeerHello hello = PeerHello.newBuilder().setGroup("orders").setIncarnationLow(-3).build();
    byte[] frame = bytes(() -> FrameCodec.encodeHello(hello));
    assertThat(((Frame.Hello) parse(type, frame)).message()).isEqualTo(hello.toByteArray());

    frame[9] ^= 1;
    assertThat(parse(type, frame)).isInstanceOf(Frame.Malformed.class);
  }

  @Test
  void recordsRoundTrip() throws IOException {
    RecordBatch sent = new RecordBatch(8);
    Random random = new Random(17);
    for (int i = 0; i < 100; i++) {
      byte[] payload = new byte[i];
      sent.append(1 + i % 5, i % 7, -i, random.nextLong(), i, ~i, payload, i / 2, i - i / 2);
    }
    byte[] frame = bytes(() -> FrameCodec.encodeRecords(sent));
    RecordBatch received = ((Frame.Records) parse(StreamType.CLIENT, frame)).records();
    sent.rewind();
    while (sent.advance()) {
      assertThat(received.advance()).isTrue();
      assertThat(received.type()).isEqualTo(sent.type());
      assertThat(received.detail()).isEqualTo(sent.detail());
      assertThat(received.tag()).isEqualTo(sent.tag());
      assertThat(received.first()).isEqualTo(sent.first());
      assertThat(received.second()).isEqualTo(sent.second());
      assertThat(received.third()).isEqualTo(sent.third());
      assertThat(received.payload()).isEqualTo(sent.payload());
    }
    assertThat(received.advance()).isFalse();
    for (int at = 0; at < frame.length; at += 3) {
      byte[] damaged = frame.clone();
      damaged[at] ^= 64;
      Frame parsed = parse(StreamType.CLIENT, damaged);
      if (at == 0 || at >= 4) {
        assertThat(parsed).isInstanceOf(Frame.Malformed.class);
      }
    }
  }

  /** The wire format must not change unless the protocol version changes. */
  @Test
  void framesMatchGoldenBytes() throws IOException {
    byte[] messages =
        java.util.HexFormat.of()
            .parseHex(
                "02000000"
                    + "041e6c11"
                    + "14000000"
                    + "03000000"
                    + "02000000"
                    + "01000000"
                    + "02000000"
                    + "01000000"
                    + "00000000"
                    + "0a0b"
                    + "0c"
                    + "eeff");
    List<WireMessage> expected =
        List.of(
            new WireMessage(new byte[] {10, 11}, List.of(new byte[] {(byte) 0xee, (byte) 0xff})),
            new WireMessage(new byte[] {12}, List.of()));
    assertThat(bytes(() -> FrameCodec.encodeMessages(expected))).isEqualTo(messages);
    RecordBatch records = new RecordBatch(8);
    records.append(1, 2, 3, 4, 5, 6, new byte[] {7}, 0, 1);
    assertThat(bytes(() -> FrameCodec.encodeRecords(records)))
        .isEqualTo(
            java.util.HexFormat.of()
                .parseHex(
                    "02000000"
                        + "059da852"
                        + "01020000"
                        + "01000000"
                        + "0300000000000000"
                        + "0400000000000000"
                        + "0500000000000000"
                        + "0600000000000000"
                        + "07"));
  }
}
