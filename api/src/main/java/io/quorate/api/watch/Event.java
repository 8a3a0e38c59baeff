// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.watch;

/**
 * An event published by a state machine.
 *
 * @param index the index of the command that published it; the same on every replica
 * @param ordinal its position among that command's events, starting at 0
 * @param payload the published bytes; owned by the receiver
 */
public record Event(long index, int ordinal, byte[] payload) {}
