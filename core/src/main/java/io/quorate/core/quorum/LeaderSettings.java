// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.quorum;

/**
 * The leader settings that are common to all quorum protocols.
 *
 * @param heartbeatNanos the interval between heartbeats
 * @param timeoutNanos the time after which a silent follower counts as dead, and after which a
 *     leadership transfer or a snapshot chunk times out
 * @param leaseNanos the duration of the leader lease, measured from the start of a heartbeat round
 *     that a quorum acknowledged; 0 disables leases
 * @param idlePauseNanos the extra time between the heartbeats of an idle group; 0 for none
 * @param batchesInFlightMax the number of uncommitted entries at which back-pressure starts
 * @param uncommittedBytesMax the total size of uncommitted entries at which back-pressure starts
 */
public record LeaderSettings(
    long heartbeatNanos,
    long timeoutNanos,
    long leaseNanos,
    long idlePauseNanos,
    int batchesInFlightMax,
    long uncommittedBytesMax) {}
