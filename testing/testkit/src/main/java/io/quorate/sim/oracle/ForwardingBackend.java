// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.oracle;

import io.quorate.core.port.Backend;
import io.quorate.core.port.MessageCodec;
import java.time.Duration;

/**
 * A wrapper that decorates the protocol cores of a backend. It does not forward the recovery
 * methods.
 */
public abstract class ForwardingBackend implements Backend {
  protected final Backend backend;

  protected ForwardingBackend(Backend backend) {
    this.backend = backend;
  }

  @Override
  public String name() {
    return backend.name();
  }

  @Override
  public Needs needs() {
    return backend.needs();
  }

  @Override
  public Duration clockTolerance() {
    return backend.clockTolerance();
  }

  @Override
  public boolean repairs() {
    return backend.repairs();
  }

  @Override
  public MessageCodec codec() {
    return backend.codec();
  }
}
