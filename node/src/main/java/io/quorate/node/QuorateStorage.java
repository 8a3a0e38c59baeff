// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.api.NodeId;
import io.quorate.core.identity.DirectoryTools;
import io.quorate.core.identity.Exclusion;
import io.quorate.core.identity.Membership;
import io.quorate.core.lifecycle.StartupConfig;
import io.quorate.core.port.Backend;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.recovery.LostDiskRecovery;
import io.quorate.core.runtime.SystemClock;
import io.quorate.core.runtime.switching.BackendMetadata;
import io.quorate.core.runtime.switching.BackendSwitchStatus;
import io.quorate.node.client.Waits;
import io.quorate.node.config.ConfigurationException;
import io.quorate.node.plugin.SharedLog;
import io.quorate.node.plugin.StartException;
import io.quorate.node.plugin.StorageEngine;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Predicate;

/** Creates, inspects and recovers the files of stopped replicas, and shared logs. */
public final class QuorateStorage {
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration RETRY_DELAY = Duration.ofMillis(100);

  private QuorateStorage() {}

  /**
   * Creates a new group, as {@code bootstrap = never} requires. With Raft, VSR or Paxos, call this
   * once for each initial member to create its data directory. With S3, call it once for the group
   * to create its log. This call blocks.
   *
   * <p>The group begins once all members have started. If the configuration has a {@code group-id},
   * a majority is enough. Never call this again for a member that has lost its disk, because it
   * could then vote without its data.
   *
   * @throws StartException if the directory or log already exists or cannot be created, or a peer
   *     reports that the group exists
   * @throws ConfigurationException if the backend uses disks and the replica is not an initial
   *     member
   */
  public static void initialize(QuorateConfig config) {
    GroupInitializer.initialize(config);
  }

  /**
   * Like {@link #initialize}, but for a backend with a shared log, which needs no replica name.
   *
   * @param config the group's configuration file
   * @param overrides values by key, with or without the {@code quorate.} prefix
   * @throws ConfigurationException if the backend keeps its log in the replicas' data directories
   */
  public static void initializeLog(Path config, Map<String, String> overrides) {
    QuorateConfig read = ConfigReader.readAnyNode(config, overrides);
    if (sharedLog(read).isEmpty()) {
      throw new ConfigurationException(
          "the "
              + read.backend()
              + " backend stores the log in each replica's data directory. Run 'quorate init' with"
              + " --node for each member");
    }
    initialize(read);
  }

  /**
   * Describes and verifies a replica's data directory without modifying it. This call blocks.
   *
   * @param out receives the description, one item per line
   * @return true if no corruption was found
   * @throws StartException if the directory does not exist or contains no replica
   */
  public static boolean inspect(Path directory, PrintWriter out) {
    return ConfigReader.defaultStorage().inspect(directory, out);
  }

  /**
   * Describes and verifies a shared log, such as one in an object store, without modifying it.
   * Replicas may be running. This call blocks.
   *
   * @param config the group's configuration file
   * @throws ConfigurationException if the configuration is invalid, or the backend keeps its log in
   *     the replicas' data directories
   * @throws StartException if the log is unreachable
   */
  public static SharedLog.Inspection inspectLog(Path config) {
    QuorateConfig read = ConfigReader.readAnyNode(config, Map.of());
    return requireSharedLog(read).inspect(read.group(), new SystemClock().now().wallNanos());
  }

  static Optional<SharedLog> sharedLog(QuorateConfig config) {
    return Optional.ofNullable(ReplicaPlugins.of(config).log());
  }

  /**
   * Returns true if the group's backend has a shared log that {@link #inspectLog} can read. Both
   * the configuration and any backend switch recorded on this machine are considered.
   */
  public static boolean hasSharedLog(QuorateConfig config) {
    return findSharedLog(config).isPresent();
  }

  /**
   * Returns the group's shared log, if any. The configured backend is checked first, because the
   * backend recorded in a local data directory may be outdated.
   */
  private static Optional<SharedLog> findSharedLog(QuorateConfig config) {
    return sharedLog(config)
        .or(() ->
            lastLocalSwitch(config)
                .flatMap(
                    record -> sharedLog(BackendSpecs.overlayStored(config, record.backend()))));
  }

  /**
   * Returns the latest backend switch that is recorded in the group's data directories on this
   * machine.
   */
  static Optional<BackendMetadata> lastLocalSwitch(QuorateConfig config) {
    StorageEngine storage = ReplicaPlugins.of(config).storage();
    List<BackendMetadata> records = new ArrayList<>();
    for (Path directory : OfflineCommandReader.listDirectories(config, problem -> {})) {
      try {
        Optional.ofNullable(BackendSettingsFile.readRecord(storage, directory))
            .ifPresent(records::add);
      } catch (StartException ignored) {
        // Skip a damaged directory, so that the rest of the group can still be inspected.
      }
    }
    return records.stream().max(Comparator.comparingInt(record -> record.seal().generation()));
  }

  static SharedLog requireSharedLog(QuorateConfig read) {
    Optional<SharedLog> log = findSharedLog(read);
    if (log.isEmpty()) {
      throw new ConfigurationException(
          "the "
              + read.backend()
              + " backend stores the log in each replica's data directory. Specify that"
              + " directory: <data-dir>/<group>/<node>");
    }
    return log.get();
  }

  /**
   * Creates the data directory for a replica that lost its disk, so that it starts in recovery
   * instead of as a new replica. This call asks the other configured members for the group id and
   * the current backend, and waits up to 10 seconds for them to have a leader.
   *
   * @return the data directory
   * @throws ConfigurationException if the backend does not support this recovery or the group is
   *     too small; the message suggests an alternative
   * @throws StartException if the directory already contains replica files or cannot be created, or
   *     the group does not respond
   */
  public static Path recover(QuorateConfig config) {
    ReplicaPlugins plugins = ReplicaPlugins.of(config);
    LostDiskRecovery recovery = planRecovery(config, plugins);
    Path directory = config.dataDirectory();
    plugins
        .storage()
        .replaceLost(
            directory,
            config.group(),
            config.node(),
            recovery.backend().name(),
            files -> prepare(files, recovery));
    return directory;
  }

  private static LostDiskRecovery planRecovery(QuorateConfig config, ReplicaPlugins plugins) {
    var probe = new PeerProbe(config, plugins);
    StartupConfig startup = config.startup();
    long startNanos = System.nanoTime();
    while (true) {
      SortedMap<NodeId, BackendSwitchStatus> peers = probe.queryStatuses();
      try {
        return new LostDiskRecovery(
            startup,
            probe.listedAddresses(),
            peers,
            spec -> ReplicaPlugins.backendOf(config, spec));
      } catch (Backend.CannotRecover e) {
        throw new ConfigurationException(String.valueOf(e.getMessage()));
      } catch (LostDiskRecovery.GroupUnavailable e) {
        // The lost replica may have been the leader.
        if (peers.isEmpty() || System.nanoTime() - startNanos > ELECTION_TIMEOUT.toNanos()) {
          throw new StartException(String.valueOf(e.getMessage()), e);
        }
      }
      try {
        Waits.pause(RETRY_DELAY);
      } catch (IOException e) {
        throw new StartException("interrupted while waiting for the group's leader", e);
      }
    }
  }

  /**
   * Records that the whole group has moved to the addresses in the configuration. Call this for
   * each stopped member, and never start the group at its old addresses again. This call blocks.
   *
   * @throws StartException if the replica is running, or a member keeps its recorded address
   */
  public static void declareMoved(QuorateConfig config) {
    var _ = GroupRelocation.declare(config, /* copy= */ false);
  }

  /**
   * Makes a copied data directory a member of an unrelated group, at the addresses in the
   * configuration. Call this for each stopped member of the copy, with the same {@code members}.
   * This call blocks.
   *
   * @return the id of the new group
   * @throws StartException if the replica is running, or a member keeps its recorded address
   */
  public static String declareCopy(QuorateConfig config) {
    return GroupRelocation.declare(config, /* copy= */ true).toString();
  }

  /**
   * Lifts the exclusion of a stopped replica. If another history caused it, that history cannot
   * stop the replica again, so both may then serve clients. If the replica has lost data and no
   * peer that knows it is running, the group can lose acknowledged writes. This call blocks.
   *
   * @param confirm receives the reason for the exclusion, and returns whether to lift it
   * @throws StartException if the replica is running, is not excluded, has an empty directory, or
   *     was removed from its group
   */
  public static void readmit(QuorateConfig config, Predicate<String> confirm) {
    try (StoppedReplica replica = StoppedReplica.openExisting(config)) {
      Membership membership = replica.membership();
      Exclusion exclusion = membership.exclusion();
      if (exclusion == null) {
        throw new StartException(config.node() + " is not excluded. Start it with 'quorate serve'");
      }
      if (membership.isRemoved()) {
        throw new StartException(
            config.node()
                + " was removed from its group. To add it again, start it with an empty data"
                + " directory and --join, and run 'quorate admin add'");
      }
      if (!membership.identity().isKnown() && membership.configurationSlot() == 0) {
        throw new StartException(
            config.dataDirectory()
                + " has never stored a group id, so it lacks the group's data. See 'Lost or damaged"
                + " files' in docs/operating/recovery.md");
      }
      if (confirm.test(exclusion.message())) {
        DirectoryTools.readmit(membership);
      }
    } catch (StorageFault e) {
      throw StoppedReplica.unusable(config.dataDirectory(), e);
    }
  }

  private static void prepare(StorageEngine.Opened files, LostDiskRecovery recovery) {
    recovery.execute(
        files.members(),
        files.backendFile(),
        !recovery.followsSwitch() || files.backendFile() == null
            ? writer -> writer.accept(files.log())
            : writer -> files.replaceLog(recovery.backend().name(), writer));
  }
}
