// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import com.google.inject.Guice;
import com.google.inject.Key;
import com.google.inject.Stage;
import com.google.inject.TypeLiteral;
import com.google.inject.multibindings.OptionalBinder;
import com.google.inject.util.Modules;
import io.quorate.api.NodeId;
import io.quorate.core.group.peers.Membership;
import io.quorate.core.log.DurableWrite;
import io.quorate.core.port.Backend;
import io.quorate.core.port.SmallFile;
import io.quorate.core.runtime.SystemClock;
import io.quorate.node.config.ConfigurationException;
import io.quorate.node.plugin.SharedLog;
import io.quorate.node.plugin.StartException;
import io.quorate.node.plugin.StorageEngine;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Inspects and recovers the files of stopped replicas, and inspects shared logs. */
public final class QuorateStorage {
  private QuorateStorage() {}

  /**
   * Describes and verifies a replica's data directory without modifying it. This call blocks.
   *
   * @param out receives the description, one item per line
   * @return true if no corruption was found
   * @throws StartException if the directory does not exist or contains no replica
   */
  public static boolean inspect(Path directory, PrintWriter out) {
    return ReplicaPlugins.instance(StorageEngine.class, ConfigReader.defaultStorage())
        .inspect(directory, out);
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
    QuorateConfig read = new ConfigReader(ConfigSource.read(config, Map.of())).anyNode();
    return requireSharedLog(read).inspect(read.group(), new SystemClock().now().wallNanos());
  }

  static Optional<SharedLog> sharedLog(QuorateConfig config) {
    // DEVELOPMENT creates singletons lazily: the transport and storage engine are not needed.
    return Guice.createInjector(
            Stage.DEVELOPMENT,
            new ExplicitBindingsModule(),
            binder -> OptionalBinder.newOptionalBinder(binder, SharedLog.class),
            Modules.combine(config.plugins()))
        .getInstance(Key.get(new TypeLiteral<Optional<SharedLog>>() {}));
  }

  static SharedLog requireSharedLog(QuorateConfig read) {
    Optional<SharedLog> log = sharedLog(read);
    if (log.isEmpty()) {
      throw new ConfigurationException(
          "backend = "
              + read.backend()
              + " stores the log in each replica's data directory. Pass <data-dir>/<group>/<node>");
    }
    return log.get();
  }

  /**
   * Creates the data directory for a replica that lost its disk, so that it starts in recovery
   * instead of as a new replica. This call blocks.
   *
   * @return the data directory
   * @throws ConfigurationException if the backend does not support this recovery or the group is
   *     too small; the message suggests an alternative
   * @throws StartException if the directory already contains replica files or cannot be created
   */
  public static Path recover(QuorateConfig config) {
    ReplicaPlugins plugins = ReplicaPlugins.of(config);
    Backend backend = plugins.backend();
    byte[] hardState;
    try {
      hardState = backend.afterLostDisk(config.members().size());
    } catch (Backend.CannotRecover e) {
      throw new ConfigurationException(String.valueOf(e.getMessage()));
    }
    Path directory = config.dataDirectory();
    plugins
        .storage()
        .replaceLost(
            directory,
            config.group(),
            config.node(),
            backend.name(),
            files -> prepare(files, hardState, List.copyOf(config.members().keySet())));
    return directory;
  }

  private static void prepare(StorageEngine.Opened files, byte[] hardState, List<NodeId> members) {
    long token = files.log().recover(null, 1).head().slot() + 1;
    files.log().write(List.of(new DurableWrite(token, hardState, 0, null, List.of())));
    SmallFile record = files.members();
    if (record != null) {
      long wallNanos = new SystemClock().now().wallNanos();
      Membership.writeAfterLostDisk(record, members, TimeUnit.NANOSECONDS.toSeconds(wallNanos));
    }
  }
}
