// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.apply.StateMachineWrapper;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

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

  @Override
  public String name() {
    return machine.name();
  }

  @Override
  public int version() {
    return machine.version();
  }

  @Override
  public int snapshotVersion() {
    return machine.snapshotVersion();
  }

  @Override
  public boolean validatesConcurrently() {
    return machine.validatesConcurrently();
  }

  @Override
  public int requiredVersion(byte[] command) {
    return machine.requiredVersion(command);
  }

  @Override
  public boolean frees(byte[] command) {
    return machine.frees(command);
  }

  @Override
  public byte @Nullable [] digest() {
    return machine.digest();
  }

  @Override
  public SnapshotSource capture() {
    return machine.capture();
  }

  @Override
  public void restore(InputStream in, int version) throws IOException {
    machine.restore(in, version);
  }
}
