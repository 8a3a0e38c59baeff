// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser;

/**
 * Something that happened, as it is told.
 *
 * @param kind see {@link io.quorate.sim.trace.TraceKind#word}; {@code why} says why something did
 *     not happen
 * @param at a replica, a client, {@code store}, or {@code world}
 * @param peer the other end of a message or request; empty if there is none
 * @param what in the words of the trace
 * @param meaning one sentence, in which {at} and {peer} stand for the two places
 */
public record Told(long nanos, String kind, String at, String peer, String what, String meaning) {}
