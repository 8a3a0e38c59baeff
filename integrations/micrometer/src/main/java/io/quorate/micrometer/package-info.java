// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * API: Replicas in the metrics of the program around them.
 *
 * <p>Starting point: {@link io.quorate.micrometer.ReplicaMetrics}.
 */
@NullMarked
package io.quorate.micrometer;

import org.jspecify.annotations.NullMarked;
