// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.apply.StateMachineWrapper;

/**
 * A state machine that forwards all calls to another one.
 *
 * @hidden
 */
public abstract class ForwardingStateMachine implements StateMachineWrapper {
  protected final StateMachine machine;

  protected ForwardingStateMachine(StateMachine machine) {
    this.machine = machine;
  }

  @Override
  public final StateMachine wrapped() {
    return machine;
  }
}
