// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Runs early what a failover would otherwise run for the first time.
 *
 * <p>Starting point: {@link io.quorate.grpc.rehearsal.BreakRehearsal}.
 */
@NullMarked
package io.quorate.grpc.rehearsal;

import org.jspecify.annotations.NullMarked;
