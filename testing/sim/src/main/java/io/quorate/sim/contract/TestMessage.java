// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import io.quorate.core.log.Bytes;
import io.quorate.core.port.MessageCodec;
import io.quorate.core.protocol.ProtocolMessage;
import java.util.List;

/**
 * A message for transport tests, with a sequence number and attachments.
 *
 * @param stream the stream that the message belongs to; numbers increase within each stream
 */
public record TestMessage(int stream, long number, List<byte[]> attachments)
    implements ProtocolMessage {

  /** Returns a message without attachments. */
  public static TestMessage of(int stream, long number) {
    return new TestMessage(stream, number, List.of());
  }

  @Override
  public String name() {
    return "parcel";
  }

  @Override
  public String toString() {
    return "parcel " + stream + "/" + number;
  }

  /** Encodes and decodes test messages. */
  public static final class Codec implements MessageCodec {
    private static final int HEAD_BYTES = 12;

    @Override
    public WireMessage encode(ProtocolMessage message) {
      if (!(message instanceof TestMessage testMessage)) {
        throw new IllegalArgumentException(message + " is not a test message");
      }
      byte[] head = new byte[HEAD_BYTES];
      Bytes.putInt(head, 0, testMessage.stream);
      Bytes.putLong(head, 4, testMessage.number);
      return new WireMessage(head, testMessage.attachments);
    }

    @Override
    public ProtocolMessage decode(WireMessage wire) throws MalformedMessage {
      if (wire.head().length != HEAD_BYTES) {
        throw new MalformedMessage("invalid header length: " + wire.head().length + " bytes");
      }
      return new TestMessage(
          Bytes.getInt(wire.head(), 0), Bytes.getLong(wire.head(), 4), wire.attachments());
    }
  }
}
