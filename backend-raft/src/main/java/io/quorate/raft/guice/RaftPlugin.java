// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.guice;

import static io.quorate.node.plugin.BackendSettings.bytes;
import static io.quorate.node.plugin.BackendSettings.clockDrift;
import static io.quorate.node.plugin.BackendSettings.duration;
import static io.quorate.node.plugin.BackendSettings.leaseTiming;

import com.google.inject.Module;
import io.quorate.core.port.Backend;
import io.quorate.core.quorum.AdaptiveTimeout;
import io.quorate.core.quorum.QuiescenceTracker;
import io.quorate.node.config.ConfigSection;
import io.quorate.node.config.DataSize;
import io.quorate.node.config.DurationRange;
import io.quorate.node.plugin.BackendPlugin;
import io.quorate.raft.RaftConfig;
import io.quorate.raft.RaftConfig.Pipeline;
import io.quorate.raft.RaftConfig.Safeguards;
import io.quorate.raft.RaftConfig.Snapshots;
import io.quorate.raft.RaftConfig.Timing;
import io.quorate.raft.backend.RaftBackend;
import java.time.Duration;

/**
 * The plugin that reads the configuration section {@code quorate.raft}.
 *
 * @hidden
 */
public final class RaftPlugin implements BackendPlugin {

  @Override
  public String name() {
    return "raft";
  }

  @Override
  public Module configure(ConfigSection section) {
    RaftConfig config = read(section);
    return binder -> binder.bind(Backend.class).toInstance(new RaftBackend(config));
  }

  static RaftConfig read(ConfigSection section) {
    // Read all settings before validating, so that invalid values are reported together.
    boolean leases = section.clusterWide().flag("lease-reads", Safeguards.defaults().leaseReads());
    ConfigSection shared = leaseTiming(section, leases);
    Timing timing = Timing.defaults();
    DurationRange defaultTimeout =
        new DurationRange(timing.electionTimeoutMin(), timing.electionTimeoutMax());
    DurationRange timeout = shared.range("election-timeout", defaultTimeout.toString());
    Duration limit =
        duration(section, "election-timeout-max", AdaptiveTimeout.defaultLimit(timeout.max()));
    Duration heartbeat = duration(section, "heartbeat-interval", timing.heartbeatInterval());
    Duration stall = duration(section, "disk-stall-timeout", timing.diskStallTimeout());
    Duration idleHeartbeatDelay =
        section.duration(
            "idle-heartbeat-delay",
            timing.rest(),
            QuiescenceTracker.NONE,
            QuiescenceTracker.MAX_PAUSE);
    boolean preVote = section.flag("pre-vote", Safeguards.defaults().preVote());
    boolean checkQuorum = section.flag("check-quorum", Safeguards.defaults().checkQuorum());
    double drift = clockDrift(shared, Safeguards.defaults().clockDriftMax());
    Pipeline pipeline = readPipeline(section);
    Snapshots snapshots = readSnapshots(section);
    return new RaftConfig(
        new Timing(timeout.min(), timeout.max(), limit, heartbeat, stall, idleHeartbeatDelay),
        new Safeguards(preVote, checkQuorum, leases, drift),
        pipeline,
        snapshots);
  }

  private static Pipeline readPipeline(ConfigSection section) {
    Pipeline defaults = Pipeline.defaults();
    return new Pipeline(
        (int) bytes(section, "append-size-max", defaults.appendBytesMax(), 64L << 20),
        section.number("appends-in-flight-max", defaults.appendsInFlightMax(), 1, 1024),
        bytes(section, "append-bytes-in-flight-max", defaults.appendBytesInFlightMax(), 4L << 30),
        section.number("batches-in-flight-max", defaults.batchesInFlightMax(), 1, 65536),
        bytes(section, "uncommitted-bytes-max", defaults.uncommittedBytesMax(), 4L << 30),
        bytes(section, "log-window", defaults.logWindowBytes(), 16L << 30));
  }

  private static Snapshots readSnapshots(ConfigSection section) {
    Snapshots defaults = Snapshots.defaults();
    return new Snapshots(
        (int) bytes(section, "snapshot-chunk", defaults.chunkBytes(), 64L << 20),
        section.size("retain-bytes", new DataSize(defaults.retainBytes())).bytes(),
        section.number("retain-slots", (int) defaults.retainSlots(), 0, Integer.MAX_VALUE));
  }
}
