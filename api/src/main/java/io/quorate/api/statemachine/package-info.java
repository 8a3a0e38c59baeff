// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * API: Interfaces for implementing a replicated service.
 *
 * <p>Starting point: {@link io.quorate.api.statemachine.StateMachine}, or {@link
 * io.quorate.api.statemachine.TypedStateMachine} to work with objects instead of bytes.
 */
@NullMarked
package io.quorate.api.statemachine;

import org.jspecify.annotations.NullMarked;
