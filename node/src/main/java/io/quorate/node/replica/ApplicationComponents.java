// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.replica;

import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.port.CommandTracer;
import io.quorate.core.port.EffectHost;
import io.quorate.core.runtime.callback.RoleNotifier;
import org.jspecify.annotations.Nullable;

/** The application-provided components of a replica, as collected by {@code NodeBuilder}. */
public record ApplicationComponents(
    StateMachine stateMachine,
    EffectHost effects,
    RoleNotifier.Callbacks roles,
    @Nullable CommandTracer tracer) {}
