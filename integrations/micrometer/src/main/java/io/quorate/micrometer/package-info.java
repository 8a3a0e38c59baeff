// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * API: Micrometer metrics for replicas.
 *
 * <p>Starting point: {@link io.quorate.micrometer.ReplicaMetrics}.
 */
@NullMarked
package io.quorate.micrometer;

import org.jspecify.annotations.NullMarked;
