// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.core.port.Backend;
import io.quorate.core.runtime.RuntimeLimits;
import java.time.Duration;

/** The settings of a replica whose configuration file overrides nothing. */
public final class ShippedSettings {
  private ShippedSettings() {}

  /** Returns the runtime limits, of which a backend may set the batch sizes. */
  public static RuntimeLimits limits(Backend.Needs needs) {
    return limits(needs, RuntimeLimits.DEFAULT);
  }

  /** Keeps larger size limits of a plan, which a user's commands may need. */
  static RuntimeLimits limits(Backend.Needs needs, RuntimeLimits planned) {
    RuntimeLimits base = RuntimeLimits.DEFAULT;
    return ClusterOptions.resize(
            base,
            Math.max(base.commandBytesMax(), planned.commandBytesMax()),
            Math.max(base.inFlightBytesMax(), planned.inFlightBytesMax()),
            needs.batchBytesMax() > 0 ? needs.batchBytesMax() : base.batchBytesMax(),
            needs.batchCommandsMax() > 0 ? needs.batchCommandsMax() : base.batchCommandsMax())
        .withScrubEvery(Duration.ofHours(24));
  }
}
