// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser;

/**
 * A trace event with its explanation.
 *
 * @param kind a {@link io.quorate.sim.trace.TraceKind#label}, {@code why} for the explanation of a
 *     stall, or {@code request} or {@code response} for a message of the scripted client's session
 * @param at a replica, a client, {@code store} or {@code world}
 * @param peer the other endpoint of a message or request, or empty if there is none
 * @param what the trace text
 * @param meaning a one-sentence explanation with the placeholders {at} and {peer}
 */
public record ExplainedEvent(
    long nanos, String kind, String at, String peer, String what, String meaning) {}
