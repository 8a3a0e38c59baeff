// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.guice;

import io.quorate.node.BackendModule;

/**
 * Selects the Viewstamped Replication backend for a {@link io.quorate.node.QuorateModule} in the
 * same injector. Its settings come from the section {@code quorate.vsr} of the configuration.
 */
public final class VsrModule extends BackendModule {
  /** Creates a module for the default group, which has no binding annotation. */
  public VsrModule() {
    super(new VsrPlugin().name());
  }
}
