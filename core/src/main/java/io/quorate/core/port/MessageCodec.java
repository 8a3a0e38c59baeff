// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.port;

import io.quorate.core.protocol.ProtocolMessage;
import java.util.List;

/** Encodes and decodes a protocol's messages. Implementations must be thread-safe. */
public interface MessageCodec {

  /**
   * An encoded message.
   *
   * @param head the message type and fields
   * @param attachments log entries or snapshot bytes, which are encoded once and shared between
   *     recipients
   */
  record WireMessage(byte[] head, List<byte[]> attachments) {
    /** Returns the total size of the head and the attachments. */
    public long sizeBytes() {
      long size = head.length;
      for (byte[] attachment : attachments) {
        size += attachment.length;
      }
      return size;
    }
  }

  /** Thrown if bytes are not a valid message of this protocol. */
  final class MalformedMessage extends Exception {
    private static final long serialVersionUID = 1L;

    /** Creates an exception with the given message. */
    public MalformedMessage(String message) {
      super(message);
    }

    /** Creates an exception with the given message and cause. */
    public MalformedMessage(String message, Throwable cause) {
      super(message, cause);
    }
  }

  /** Encodes a message. */
  WireMessage encode(ProtocolMessage message);

  /**
   * Decodes and validates a message, including the header and body checksums of its entries.
   *
   * @throws MalformedMessage if the bytes are invalid; the transport drops and counts the message
   */
  ProtocolMessage decode(WireMessage wire) throws MalformedMessage;
}
