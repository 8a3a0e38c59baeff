// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.log;

/**
 * Identifies an entry that is damaged on this replica, using the separately stored copy of its
 * header. The replica may have acknowledged the entry, so the entry must not be truncated or
 * reported as missing. Only a copy with the same hash can repair it.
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
