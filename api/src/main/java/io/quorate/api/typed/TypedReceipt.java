// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.typed;

/**
 * A {@link io.quorate.api.Receipt} with a decoded result.
 *
 * @param index the position of the command in the log
 * @param epoch the epoch of the command's log entry
 * @param result the value returned by the state machine
 * @param <R> the result type
 */
public record TypedReceipt<R>(long index, long epoch, R result) {}
