// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.codec;

import io.quorate.core.port.MessageCodec.WireMessage;
import io.quorate.grpc.proto.PeerHello;
import java.util.List;

/** One gRPC message between two replicas. */
public sealed interface PeerFrame {

  /** The first frame in each direction, which identifies the sender. */
  record Hello(PeerHello hello) implements PeerFrame {}

  /** Protocol messages, in the order in which they were sent. */
  record Messages(List<WireMessage> messages) implements PeerFrame {}

  /**
   * An invalid frame, after which the stream cannot be trusted.
   *
   * @param reason a human-readable description
   */
  record Malformed(String reason) implements PeerFrame {}
}
