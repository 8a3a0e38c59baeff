// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.identity;

/**
 * The record that a replica keeps of its last connection to a peer.
 *
 * @param directory the peer's directory id, or 0 in a migrated record that lacks it
 * @param acknowledgedSlot the highest committed slot that the peer is known to have stored
 * @param address the address that the peer announced, or an empty string
 */
record PeerRecord(long directory, Starts.Start last, long acknowledgedSlot, String address) {

  PeerRecord withAcknowledged(long slot) {
    return new PeerRecord(directory, last, slot, address);
  }
}
