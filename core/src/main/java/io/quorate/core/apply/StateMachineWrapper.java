// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import io.quorate.api.statemachine.StateMachine;

/** A state machine that passes its commands to another one, whose record layouts it shares. */
public interface StateMachineWrapper extends StateMachine {
  /** Returns the inner state machine. */
  StateMachine wrapped();
}
