// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api;

/**
 * The result and log position of an applied command.
 *
 * @param index the position of the command in the log, starting at 1 and the same on every replica.
 *     Pass it to {@link ReadConsistency#local(long)} to read your own write from any replica
 * @param epoch the epoch (Raft term, VR view, S3 epoch) of the command's log entry, usable as a
 *     fencing token
 * @param result the value returned by {@link io.quorate.api.statemachine.StateMachine#apply}; it is
 *     not copied and must not be modified
 */
public record Receipt(long index, long epoch, byte[] result) {}
