// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.codec;

import io.quorate.core.port.MessageCodec.WireMessage;
import java.util.List;

/** One received message of a stream between replicas, or between a client and a replica. */
public sealed interface Frame {
  /** The first frame in each direction: an encoded protobuf message that identifies the sender. */
  record Hello(byte[] message) implements Frame {}

  /** Protocol messages of a peer, in the order in which they were sent. */
  record Messages(List<WireMessage> messages) implements Frame {}

  /** A batch of calls or responses. */
  record Records(RecordBatch records) implements Frame {}

  /** An invalid frame, after which the stream cannot be trusted. */
  record Malformed(String reason) implements Frame {}
}
