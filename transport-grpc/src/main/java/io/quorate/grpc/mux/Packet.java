// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.mux;

import io.grpc.Status;
import io.quorate.grpc.codec.Frame;

/** A unit of a shared stream. {@link PacketCodec} defines its encoding. */
sealed interface Packet {
  /** Opens a virtual stream to a group, or to any group if the name is empty. */
  record Open(long stream, String group) implements Packet {}

  /** Confirms that the group has accepted the virtual stream. */
  record Accept(long stream) implements Packet {}

  /** A message, with the number of bytes that it takes from the flow control window. */
  record Data(long stream, Frame message, int bytes) implements Packet {}

  /** Returns the bytes of delivered messages to the sender's flow control window. */
  record Credit(long stream, long bytes) implements Packet {}

  /** Ends a virtual stream in both directions. */
  record End(long stream, Status status) implements Packet {}

  /** Shows that the sending process is running. */
  record Heartbeat(long congestionNanos) implements Packet {}

  /** Invalid input, after which the shared stream cannot be trusted. */
  record Malformed(String reason) implements Packet {}
}
