// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.greeting;

/**
 * Everything that a replica sends to a peer when they connect.
 *
 * @param extension further state, which a transport carries without interpreting it. It is empty if
 *     the sender runs an earlier release
 */
public record Handshake(Greeting greeting, byte[] extension) {
  /** Creates a handshake without an extension. */
  public Handshake(Greeting greeting) {
    this(greeting, new byte[0]);
  }
}
