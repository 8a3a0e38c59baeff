// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.guice;

import static io.quorate.node.plugin.BackendSettings.bytes;
import static io.quorate.node.plugin.BackendSettings.clockDrift;
import static io.quorate.node.plugin.BackendSettings.duration;
import static io.quorate.node.plugin.BackendSettings.leaseTiming;

import com.google.inject.Module;
import io.quorate.core.port.Backend;
import io.quorate.core.quorum.AdaptiveTimeout;
import io.quorate.core.quorum.QuiescenceTracker;
import io.quorate.node.config.ConfigSection;
import io.quorate.node.plugin.BackendPlugin;
import io.quorate.vsr.VsrConfig;
import io.quorate.vsr.VsrConfig.Pipeline;
import io.quorate.vsr.VsrConfig.Safeguards;
import io.quorate.vsr.VsrConfig.Snapshots;
import io.quorate.vsr.VsrConfig.Timing;
import io.quorate.vsr.backend.VsrBackend;
import java.time.Duration;

/**
 * The plugin that reads the configuration section {@code quorate.vsr}.
 *
 * @hidden
 */
public final class VsrPlugin implements BackendPlugin {

  @Override
  public String name() {
    return "vsr";
  }

  @Override
  public Module configure(ConfigSection section) {
    VsrConfig config = read(section);
    return binder -> binder.bind(Backend.class).toInstance(new VsrBackend(config));
  }

  static VsrConfig read(ConfigSection section) {
    // Read all settings before validating, so that invalid values are reported together.
    Safeguards defaults = Safeguards.defaults();
    boolean leases = section.clusterWide().flag("lease-reads", defaults.leaseReads());
    ConfigSection shared = leaseTiming(section, leases);
    Timing timing = Timing.defaults();
    Duration timeout = duration(shared, "view-change-timeout", timing.viewChangeTimeout());
    Duration limit =
        duration(section, "view-change-timeout-max", AdaptiveTimeout.defaultLimit(timeout));
    Duration heartbeat = duration(section, "heartbeat-interval", timing.heartbeatInterval());
    Duration stall = duration(section, "disk-stall-timeout", timing.diskStallTimeout());
    Duration idleHeartbeatDelay =
        section.duration(
            "idle-heartbeat-delay",
            timing.rest(),
            QuiescenceTracker.NONE,
            QuiescenceTracker.MAX_PAUSE);
    double drift = clockDrift(shared, defaults.clockDriftMax());
    Duration tolerance = duration(section, "clock-tolerance", defaults.clockToleranceMax());
    int replication = section.clusterWide().number("replication-quorum", 0, 0, 1024);
    int viewChange = section.clusterWide().number("view-change-quorum", 0, 0, 1024);
    Pipeline pipeline = readPipeline(section);
    Snapshots snapshots = readSnapshots(section);
    return new VsrConfig(
        new Timing(timeout, limit, heartbeat, stall, idleHeartbeatDelay),
        new Safeguards(leases, drift, tolerance, replication, viewChange),
        pipeline,
        snapshots);
  }

  private static Pipeline readPipeline(ConfigSection section) {
    Pipeline defaults = Pipeline.defaults();
    return new Pipeline(
        (int) bytes(section, "prepare-size-max", defaults.prepareBytesMax(), 64L << 20),
        bytes(section, "out-of-order-bytes-max", defaults.aheadBytesMax(), 4L << 30),
        section.number("batches-in-flight-max", defaults.batchesInFlightMax(), 1, 65536),
        bytes(section, "uncommitted-bytes-max", defaults.uncommittedBytesMax(), 4L << 30),
        bytes(section, "log-window", defaults.logWindowBytes(), 16L << 30));
  }

  private static Snapshots readSnapshots(ConfigSection section) {
    Snapshots defaults = Snapshots.defaults();
    return new Snapshots(
        (int) bytes(section, "snapshot-chunk", defaults.chunkBytes(), 64L << 20),
        section.number("retain-slots", (int) defaults.retainSlots(), 0, Integer.MAX_VALUE));
  }
}
