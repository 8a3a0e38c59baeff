// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * API: The replicated log, sessions, receipts and read consistency levels.
 *
 * <p>Starting points: {@link io.quorate.api.ReplicatedLog} for clients, {@link
 * io.quorate.api.statemachine.StateMachine} for implementing a replicated service, and {@link
 * io.quorate.api.error.ConsensusException} for error handling.
 */
@NullMarked
package io.quorate.api;

import org.jspecify.annotations.NullMarked;
