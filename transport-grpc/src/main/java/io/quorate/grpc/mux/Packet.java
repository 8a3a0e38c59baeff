// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.mux;

import io.grpc.Metadata;
import io.grpc.Status;

/** A unit of a shared stream. {@link PacketCodec} defines its encoding. */
sealed interface Packet<T> {
  /** Opens a virtual stream to a group, or to any group if the name is empty. */
  record Open<T>(long stream, String group) implements Packet<T> {}

  /** Confirms that the group has accepted the virtual stream. */
  record Accept<T>(long stream) implements Packet<T> {}

  /** A message, with the number of bytes that it takes from the flow control window. */
  record Data<T>(long stream, T message, int bytes) implements Packet<T> {}

  /** Returns the bytes of delivered messages to the sender's flow control window. */
  record Credit<T>(long stream, long bytes) implements Packet<T> {}

  /** Ends a virtual stream in both directions. */
  record End<T>(long stream, Status status, Metadata trailers) implements Packet<T> {}

  /** Shows that the sending process is running. */
  record Heartbeat<T>(long congestionNanos) implements Packet<T> {}

  /** Invalid input, after which the shared stream cannot be trusted. */
  record Malformed<T>(String reason) implements Packet<T> {}
}
