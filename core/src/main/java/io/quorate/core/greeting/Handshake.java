// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.greeting;

/**
 * Everything that a replica sends to a peer when they connect.
 *
 * @param extension further state, which a transport carries without interpreting it.
 */
public record Handshake(Greeting greeting, byte[] extension) {
  /** Creates a handshake without an extension. */
  public Handshake(Greeting greeting) {
    this(greeting, new byte[0]);
  }

  /**
   * Returns true if a caller has another history or data directory than this handshake expects. It
   * must get an answer even if its name is already connected. Otherwise an old machine would never
   * stop, and could keep the name on a lagging replica.
   */
  public boolean contradicts(Greeting caller) {
    Met known = greeting.receiver();
    return greeting.identity().conflictsWith(caller.identity())
        || (known != null && !caller.starts().contain(known.last()));
  }
}
