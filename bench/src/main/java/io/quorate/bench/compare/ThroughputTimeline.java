// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import io.quorate.bench.StoredValues.OmitNull;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The throughput of a run in equal intervals. A final partial interval is omitted.
 *
 * @param faultMillis time of the fault since the start, or null if there was none
 * @param answers number of calls completed in each interval
 */
public record ThroughputTimeline(
    double intervalMillis, @OmitNull @Nullable Double faultMillis, List<Long> answers) {}
