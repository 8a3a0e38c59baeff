// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.port.MessageCodec;
import io.quorate.core.port.MessageCodec.MalformedMessage;
import io.quorate.core.port.MessageCodec.WireMessage;
import io.quorate.core.protocol.ProtocolMessage;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The tests that every {@link MessageCodec} must pass: round trips, stable encodings, and rejection
 * of malformed input.
 *
 * <p>The expected encodings are in the resource {@code messages-v1.txt} in the package of the test
 * class. It lists the number and name of each message, then its header and attachments in hex.
 *
 * @param <M> the sealed interface of the messages
 */
public interface CodecContract<M extends ProtocolMessage> {
  /** The name of the resource that holds the expected encodings. */
  String GOLDEN = "messages-v1.txt";

  /** Returns the codec under test. */
  MessageCodec codec();

  /** Returns the sealed interface that all messages of the protocol implement. */
  Class<M> kind();

  /**
   * Returns a fixed list with at least one message of each type, in the order of the golden file.
   */
  List<M> messages();

  /** Returns the byte arrays of a message that the codec must attach without copying, if any. */
  List<byte[]> attached(M message);

  @Test
  default void messagesComeBackAsTheyWere() throws MalformedMessage {
    for (M message : messages()) {
      WireMessage wire = codec().encode(message);
      assertThat(codec().decode(wire)).usingRecursiveComparison().isEqualTo(message);
      List<byte[]> attached = attached(message);
      for (int i = 0; i < attached.size(); i++) {
        assertThat(wire.attachments().get(i)).as(message.name()).isSameAs(attached.get(i));
      }
    }
  }

  @Test
  default void everyKindIsAmongTheMessages() {
    assertThat(messages().stream().<Class<?>>map(Object::getClass).distinct())
        .containsExactlyInAnyOrderElementsOf(recordTypes(kind()).toList());
  }

  private static Stream<Class<?>> recordTypes(Class<?> kind) {
    return kind.isSealed()
        ? Stream.of(kind.getPermittedSubclasses()).flatMap(CodecContract::recordTypes)
        : Stream.of(kind);
  }

  /** Checks that both encoding and decoding match the bytes that version 1 wrote. */
  @Test
  default void oldBytesStillDecode() throws IOException, MalformedMessage {
    Map<String, WireMessage> golden = readGoldenFile();
    int number = 0;
    for (M message : messages()) {
      String name = ++number + " " + message.name();
      WireMessage old = golden.remove(name);
      assertThat(old).as("%s is missing in %s:\n%s", name, GOLDEN, render()).isNotNull();
      if (old != null) {
        assertThat(codec().decode(old)).as(name).usingRecursiveComparison().isEqualTo(message);
        assertThat(codec().encode(message).head()).as(name).isEqualTo(old.head());
      }
    }
    assertThat(golden).isEmpty();
  }

  private String render() {
    StringBuilder text = new StringBuilder();
    int number = 0;
    for (M message : messages()) {
      WireMessage wire = codec().encode(message);
      text.append(++number).append(' ').append(message.name()).append('\n');
      text.append("  head ").append(HexFormat.of().formatHex(wire.head())).append('\n');
      for (byte[] attachment : wire.attachments()) {
        text.append("  attachment ").append(HexFormat.of().formatHex(attachment)).append('\n');
      }
    }
    return text.toString();
  }

  private Map<String, WireMessage> readGoldenFile() throws IOException {
    Map<String, WireMessage> golden = new LinkedHashMap<>();
    try (InputStream in = getClass().getResourceAsStream(GOLDEN)) {
      if (in == null) {
        return golden;
      }
      List<byte[]> attachments = new ArrayList<>();
      String name = "";
      for (String line : new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList()) {
        String[] words = line.strip().split(" ", 2);
        byte[] bytes =
            line.startsWith(" ") && words.length > 1
                ? HexFormat.of().parseHex(words[1])
                : new byte[0];
        if (!line.startsWith(" ")) {
          name = line;
        } else if (words[0].equals("head")) {
          attachments = new ArrayList<>();
          golden.put(name, new WireMessage(bytes, attachments));
        } else {
          attachments.add(bytes);
        }
      }
    }
    return golden;
  }

  /** Checks that decoding corrupt input throws no exception other than {@link MalformedMessage}. */
  @Test
  default void garbageIsRefused() {
    Random random = new Random(11);
    List<M> messages = messages();
    int refused = 0;
    for (int i = 0; i < 20_000; i++) {
      WireMessage wire = codec().encode(messages.get(random.nextInt(messages.size())));
      byte[] head = wire.head().clone();
      if (head.length > 0) {
        head[random.nextInt(head.length)] ^= (byte) (1 << random.nextInt(8));
      }
      try {
        assertThat(codec().decode(new WireMessage(head, wire.attachments()))).isNotNull();
      } catch (MalformedMessage e) {
        refused++;
        assertThat(e).hasMessageNotContaining("null");
      }
    }
    assertThat(refused).isGreaterThan(1000);
  }

  /** Checks that an unknown message type is rejected with a specific error. */
  @Test
  default void unknownKindsAreRefused() {
    // An unknown message type: protobuf field 127 with an empty body.
    byte[] future = {(byte) 0xfa, 0x07, 0x00};
    assertRefused(future, List.of(), "unknown message type");
  }

  /** Asserts that decoding these bytes fails with an error that contains the given text. */
  default void assertRefused(byte[] head, List<byte[]> attachments, String expectedMessage) {
    assertThatThrownBy(() -> codec().decode(new WireMessage(head, attachments)))
        .isInstanceOf(MalformedMessage.class)
        .hasMessageContaining(expectedMessage);
  }

  /** Asserts that decoding an invalid message fails with an error that contains the given text. */
  default void assertRefused(M message, String expectedMessage) {
    WireMessage wire = codec().encode(message);
    assertRefused(wire.head(), wire.attachments(), expectedMessage);
  }
}
