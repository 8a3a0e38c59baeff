// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.greeting;

/**
 * A replica's stored record of a peer.
 *
 * @param last identifies the run of the peer's process with which this replica last completed a
 *     handshake
 * @param acknowledgedSlot the highest committed slot that the peer is known to have stored
 */
public record Met(Start last, long acknowledgedSlot) {}
