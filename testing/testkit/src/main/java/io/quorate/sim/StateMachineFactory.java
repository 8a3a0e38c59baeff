// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim;

import io.quorate.api.statemachine.StateMachine;
import java.io.Serializable;
import java.util.function.Supplier;

/**
 * Creates empty state machines, in the JVM of a test and in the JVMs that {@link
 * MachineSimulation#audit} starts. A lambda should capture only serializable values.
 *
 * @param <M> the state machine type
 */
@FunctionalInterface
public interface StateMachineFactory<M extends StateMachine> extends Supplier<M>, Serializable {}
