// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.guice;

import io.quorate.node.BackendModule;

/**
 * Selects the Multi-Paxos backend for a {@link io.quorate.node.QuorateModule} in the same injector.
 * Its settings come from the section {@code quorate.paxos} of the configuration.
 */
public final class PaxosModule extends BackendModule {
  /** Creates a module for the default group, which has no binding annotation. */
  public PaxosModule() {
    super(new PaxosPlugin().name());
  }
}
