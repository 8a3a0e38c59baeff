// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.machine;

import io.quorate.api.statemachine.QueryContext;

/**
 * A query as a replica answered it.
 *
 * @param index last command that the state included
 * @param timeNanos consensus time, as that replica told it
 * @param version the active version
 */
record Question(long index, long timeNanos, int version, byte[] query, byte[] answer)
    implements QueryContext {}
