// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.guice;

import io.quorate.node.BackendModule;

/**
 * Selects the S3 backend for a {@link io.quorate.node.QuorateModule} in the same injector. Its
 * settings come from the section {@code quorate.s3} of the configuration.
 */
public final class S3Module extends BackendModule {
  /** Creates a module for the default group, whose Guice bindings have no annotation. */
  public S3Module() {
    super(new S3Plugin().name());
  }
}
