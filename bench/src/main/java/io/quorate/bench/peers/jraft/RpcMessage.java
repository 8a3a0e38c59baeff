// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.peers.jraft;

import java.io.Serializable;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** A call or response on the wire: a type byte followed by the command, query or result. */
record RpcMessage(byte kind, byte[] body) implements Serializable {

  /** A request to replicate a command. */
  static final byte WRITE = 1;

  /** A linearizable query. */
  static final byte READ = 2;

  /** A successful response. The body is the state machine's result. */
  static final byte ANSWER = 3;

  /** Rejected by a non-leader. The body is the leader's address, or empty if unknown. */
  static final byte NOT_LEADER = 4;

  /** Rejected because of overload. The call will not be applied. */
  static final byte BUSY = 5;

  /** The outcome is unknown. The body gives the reason. */
  static final byte UNCLEAR = 6;

  RpcMessage(byte kind, String text) {
    this(kind, text.getBytes(StandardCharsets.UTF_8));
  }

  String text() {
    return new String(body, StandardCharsets.UTF_8);
  }

  byte[] encode() {
    byte[] bytes = new byte[1 + body.length];
    bytes[0] = kind;
    System.arraycopy(body, 0, bytes, 1, body.length);
    return bytes;
  }

  static RpcMessage decode(byte[] bytes) {
    return new RpcMessage(bytes[0], Arrays.copyOfRange(bytes, 1, bytes.length));
  }
}
