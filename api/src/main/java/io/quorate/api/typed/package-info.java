// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * API: Typed clients for a {@link io.quorate.api.statemachine.TypedStateMachine}.
 *
 * <p>Starting point: {@link io.quorate.api.typed.TypedLog}.
 */
@NullMarked
package io.quorate.api.typed;

import org.jspecify.annotations.NullMarked;
