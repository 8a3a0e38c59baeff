// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.guice;

import io.quorate.node.BackendModule;

/**
 * Selects the Raft backend for a {@link io.quorate.node.QuorateModule} in the same injector. Its
 * settings come from the section {@code quorate.raft} of the configuration.
 */
public final class RaftModule extends BackendModule {
  /** Creates a module for the default group, which has no binding annotation. */
  public RaftModule() {
    super(new RaftPlugin().name());
  }
}
