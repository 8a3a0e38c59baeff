// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import io.quorate.core.port.MessageCodec;
import io.quorate.core.protocol.ProtocolMessage;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** A protocol message for tests, with a text and attachments. */
public record TestMessage(String text, List<byte[]> attachments) implements ProtocolMessage {

  public static TestMessage of(String text, byte[]... attachments) {
    return new TestMessage(text, List.of(attachments));
  }

  @Override
  public String name() {
    return "note";
  }

  /** Returns true if the text starts with "quick", which marks a priority message. */
  @Override
  public boolean mayOvertake() {
    return text.startsWith("quick");
  }

  /** A codec that treats a text starting with an exclamation mark as malformed. */
  public static final class Codec implements MessageCodec {
    @Override
    public WireMessage encode(ProtocolMessage message) {
      TestMessage note = (TestMessage) message;
      return new WireMessage(note.text.getBytes(StandardCharsets.UTF_8), note.attachments);
    }

    @Override
    public ProtocolMessage decode(WireMessage wire) throws MalformedMessage {
      String text = new String(wire.head(), StandardCharsets.UTF_8);
      if (text.startsWith("!")) {
        throw new MalformedMessage("injected decoding failure");
      }
      return new TestMessage(text, wire.attachments());
    }
  }
}
