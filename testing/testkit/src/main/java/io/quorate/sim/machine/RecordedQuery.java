// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.machine;

import io.quorate.api.statemachine.QueryContext;

/**
 * A query and a replica's response to it.
 *
 * @param index the last command applied before the query
 * @param timeNanos that replica's estimate of the consensus time
 * @param version the active version
 */
record RecordedQuery(long index, long timeNanos, int version, byte[] query, byte[] answer)
    implements QueryContext {}
