// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.guice;

import static io.quorate.node.plugin.BackendSettings.bytes;
import static io.quorate.node.plugin.BackendSettings.clockDrift;
import static io.quorate.node.plugin.BackendSettings.duration;
import static io.quorate.node.plugin.BackendSettings.leaseTiming;

import com.google.inject.Module;
import io.quorate.core.port.Backend;
import io.quorate.core.quorum.AdaptiveTimeout;
import io.quorate.node.config.ConfigSection;
import io.quorate.node.config.DurationRange;
import io.quorate.node.plugin.BackendPlugin;
import io.quorate.paxos.PaxosConfig;
import io.quorate.paxos.PaxosConfig.Leases;
import io.quorate.paxos.PaxosConfig.Pipeline;
import io.quorate.paxos.PaxosConfig.Snapshots;
import io.quorate.paxos.PaxosConfig.Timing;
import io.quorate.paxos.backend.PaxosBackend;
import java.time.Duration;

/**
 * The plugin that reads the configuration section {@code quorate.paxos}.
 *
 * @hidden
 */
public final class PaxosPlugin implements BackendPlugin {

  @Override
  public String name() {
    return "paxos";
  }

  @Override
  public Module configure(ConfigSection section) {
    PaxosConfig config = read(section);
    return binder -> binder.bind(Backend.class).toInstance(new PaxosBackend(config));
  }

  static PaxosConfig read(ConfigSection section) {
    // Read all settings before validating, so that invalid values are reported together.
    Timing defaults = Timing.defaults();
    boolean leases = section.clusterWide().flag("lease-reads", Leases.defaults().reads());
    ConfigSection shared = leaseTiming(section, leases);
    DurationRange timeout =
        shared.range(
            "election-timeout",
            new DurationRange(defaults.electionTimeoutMin(), defaults.electionTimeoutMax())
                .toString());
    Duration limit =
        duration(section, "election-timeout-max", AdaptiveTimeout.defaultLimit(timeout.max()));
    Duration heartbeat = duration(section, "heartbeat-interval", defaults.heartbeatInterval());
    Duration stall = duration(section, "disk-stall-timeout", defaults.diskStallTimeout());
    int quorum = section.clusterWide().number("accept-quorum", 0, 0, 1024);
    double drift = clockDrift(shared, Leases.defaults().clockDriftMax());
    Pipeline pipeline = readPipeline(section);
    int chunk =
        (int) bytes(section, "snapshot-chunk", Snapshots.defaults().chunkBytes(), 64L << 20);
    return new PaxosConfig(
        new Timing(timeout.min(), timeout.max(), limit, heartbeat, stall),
        quorum,
        new Leases(leases, drift),
        pipeline,
        new Snapshots(chunk));
  }

  private static Pipeline readPipeline(ConfigSection section) {
    Pipeline defaults = Pipeline.defaults();
    return new Pipeline(
        (int) bytes(section, "accept-size-max", defaults.acceptBytesMax(), 64L << 20),
        (int)
            bytes(
                section,
                "out-of-order-bytes-max",
                defaults.aheadBytesMax(),
                defaults.aheadBytesMax()),
        section.number("batches-in-flight-max", defaults.batchesInFlightMax(), 1, 65536),
        bytes(section, "uncommitted-bytes-max", defaults.uncommittedBytesMax(), 4L << 30),
        bytes(section, "log-window", defaults.logWindowBytes(), 16L << 30));
  }
}
