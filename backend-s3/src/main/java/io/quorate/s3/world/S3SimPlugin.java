// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.world;

import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimPlugin;

/** Registers the S3 backend with the simulator, which discovers this plugin on the class path. */
public final class S3SimPlugin implements SimPlugin {
  @Override
  public SimBackend backend() {
    return S3SimBackends.randomized();
  }
}
