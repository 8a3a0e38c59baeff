// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.codec;

/** One gRPC message between a client and a replica. */
public sealed interface CallFrame {

  /**
   * The first frame in each direction: an encoded {@code ClientHello} or {@code ServerHello}.
   *
   * @param message the encoded bytes, which are not copied and must not be modified
   */
  record Hello(byte[] message) implements CallFrame {}

  /** A batch of calls or responses. */
  record Batch(RecordBatch records) implements CallFrame {}

  /**
   * An invalid frame, after which the stream cannot be trusted.
   *
   * @param reason a human-readable description
   */
  record Malformed(String reason) implements CallFrame {}
}
