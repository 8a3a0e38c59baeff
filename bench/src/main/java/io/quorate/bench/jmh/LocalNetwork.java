// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.jmh;

import io.quorate.api.NodeId;
import io.quorate.core.port.MessageCodec;
import io.quorate.core.port.MessageCodec.MalformedMessage;
import io.quorate.core.port.Transport;
import io.quorate.core.protocol.ProtocolMessage;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A thread-safe in-process network. Messages pass through the codec and are delivered immediately
 * on the sender's thread. Entry bytes are not copied.
 */
final class LocalNetwork {
  private final MessageCodec codec;
  private final Map<NodeId, Transport.Listener> listeners = new ConcurrentHashMap<>();

  LocalNetwork(MessageCodec codec) {
    this.codec = codec;
  }

  /** Returns a transport for one replica. */
  Transport transportFor(NodeId self) {
    return new Transport() {

      @Override
      public void start(Listener listener) {
        listeners.put(self, listener);
      }

      @Override
      public void send(NodeId to, List<ProtocolMessage> messages) {
        Listener listener = listeners.get(to);
        if (listener == null) {
          return; // Drop the messages, because the receiver has not started yet or is closed.
        }
        for (int i = 0; i < messages.size(); i++) {
          listener.onMessage(self, roundTrip(messages.get(i)));
        }
        listener.flush();
      }

      @Override
      public void close() {
        listeners.remove(self);
      }
    };
  }

  private ProtocolMessage roundTrip(ProtocolMessage message) {
    try {
      return codec.decode(codec.encode(message));
    } catch (MalformedMessage e) {
      throw new IllegalStateException(
          "failed to decode a message after encoding it: " + message, e);
    }
  }
}
