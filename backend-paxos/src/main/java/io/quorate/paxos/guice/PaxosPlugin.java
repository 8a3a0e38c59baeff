// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.guice;

import com.google.inject.Module;
import io.quorate.core.port.Backend;
import io.quorate.node.config.ConfigSection;
import io.quorate.node.config.DataSize;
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
 * Reads the section {@code quorate.paxos}:
 *
 * <pre>
 * election-timeout = 150 ms .. 300 ms  a replica that hears no leader for so long wants to lead
 * patience-max = 3 s                 what that grows to where leaders are heard late
 * heartbeat-interval = 50 ms
 * disk-stall-timeout = 2 s
 * accept-quorum = 0                  so many decide a slot; 0: a majority
 * lease-reads = false                serve LEASE reads without asking the group
 * clock-drift-max-permille = 10      by how much two clocks may run apart; shortens the lease
 * accept-size-max = 1 MiB            entries in one message to a replica that lags
 * ahead-bytes-max = 24 KiB           entries that are accepted beyond a gap
 * batches-in-flight-max = 32
 * uncommitted-bytes-max = 16 MiB
 * log-window = 4 MiB
 * snapshot-chunk = 1 MiB
 * </pre>
 *
 * @hidden
 */
public final class PaxosPlugin implements BackendPlugin {
  private static final Duration SHORTEST = Duration.ofMillis(1);
  private static final Duration LONGEST = Duration.ofHours(1);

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
    // Read in full before anything is refused, so that all wrong values are told at once.
    Timing byDefault = Timing.defaults();
    boolean leases = section.clusterWide().flag("lease-reads", Leases.defaults().reads());
    // A lease rests on the timeouts of all acceptors and on one bound for their clocks. Without
    // leases each may have its own, so that they can be changed one replica after the other.
    ConfigSection shared = leases ? section.clusterWide() : section;
    DurationRange timeout =
        shared.range(
            "election-timeout",
            new DurationRange(byDefault.electionTimeoutMin(), byDefault.electionTimeoutMax())
                .toString());
    Duration patience =
        section.duration("patience-max", Timing.patienceMax(timeout.max()), SHORTEST, LONGEST);
    Duration heartbeat =
        section.duration("heartbeat-interval", byDefault.heartbeatInterval(), SHORTEST, LONGEST);
    Duration stall =
        section.duration("disk-stall-timeout", byDefault.diskStallTimeout(), SHORTEST, LONGEST);
    int quorum = section.clusterWide().number("accept-quorum", 0, 0, 1024);
    int drift =
        shared.number(
            "clock-drift-max-permille",
            (int) Math.round(Leases.defaults().clockDriftMax() * 1000),
            0,
            500);
    Pipeline pipeline = pipeline(section);
    int chunk =
        size(section, "snapshot-chunk", Snapshots.defaults().chunkBytes(), 64L << 20).toIntBytes();
    return new PaxosConfig(
        new Timing(timeout.min(), timeout.max(), patience, heartbeat, stall),
        quorum,
        new Leases(leases, drift / 1000.0),
        pipeline,
        new Snapshots(chunk));
  }

  private static Pipeline pipeline(ConfigSection section) {
    Pipeline byDefault = Pipeline.defaults();
    return new Pipeline(
        size(section, "accept-size-max", byDefault.acceptBytesMax(), 64L << 20).toIntBytes(),
        size(section, "ahead-bytes-max", byDefault.aheadBytesMax(), byDefault.aheadBytesMax())
            .toIntBytes(),
        section.number("batches-in-flight-max", byDefault.batchesInFlightMax(), 1, 65536),
        size(section, "uncommitted-bytes-max", byDefault.uncommittedBytesMax(), 4L << 30).bytes(),
        size(section, "log-window", byDefault.logWindowBytes(), 16L << 30).bytes());
  }

  private static DataSize size(ConfigSection section, String key, long byDefault, long maxBytes) {
    return section.size(
        key, new DataSize(byDefault), DataSize.ofKibibytes(1), new DataSize(maxBytes));
  }
}
