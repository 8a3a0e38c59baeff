// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.greeting;

/**
 * A replica's stored record of a peer.
 *
 * @param last the peer's start at the last handshake
 * @param acknowledgedSlot the highest committed slot that the peer is known to have stored
 */
public record Met(Start last, long acknowledgedSlot) {}
