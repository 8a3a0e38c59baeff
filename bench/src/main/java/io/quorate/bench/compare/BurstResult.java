// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import io.quorate.bench.StoredValues.OmitNull;
import org.jspecify.annotations.Nullable;

/**
 * The result of offering commands at a fixed rate, regardless of responses. Rates are multiples of
 * the capacity.
 *
 * @param multiple the intended rate
 * @param offered the rate that the load generator reached
 * @param successful the rate of successful responses while the burst lasted
 * @param refused commands of the burst that failed and were not applied
 * @param unknown commands of the burst whose outcome is unknown
 * @param p50Millis time from the scheduled time to the response, of successful commands
 * @param recoverySeconds time after the burst until latency was normal; null if it stayed high
 */
public record BurstResult(
    double multiple,
    double offered,
    double successful,
    long refused,
    long unknown,
    @OmitNull @Nullable Double p50Millis,
    @OmitNull @Nullable Double p99Millis,
    @OmitNull @Nullable Double recoverySeconds) {}
