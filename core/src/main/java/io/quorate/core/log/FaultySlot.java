// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.log;

/**
 * An entry that is damaged on this replica, but whose header copy is intact. The replica may have
 * acknowledged it, so it must not truncate it or report it as missing. Only a copy with the same
 * hash can repair it.
 *
 * @param changesMembers whether it is a configuration entry; this flag is not sent to peers
 */
public record FaultySlot(long slot, long epoch, ChainHash hash, boolean changesMembers) {
  /**
   * Creates a faulty slot as reported by a peer, which does not indicate whether it is a
   * configuration entry.
   */
  public FaultySlot(long slot, long epoch, ChainHash hash) {
    this(slot, epoch, hash, false);
  }
}
