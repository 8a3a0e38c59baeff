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

/** The files of replicas that do not run, and logs that groups keep elsewhere. */
public final class QuorateStorage {
  private QuorateStorage() {}

  /**
   * Describes and verifies the folder of one replica without changing anything in it. Blocks.
   *
   * @param out gets the description, a fact a line
   * @return whether everything found is as it was written
   * @throws StartException the folder does not exist or holds no replica
   */
  public static boolean inspect(Path directory, PrintWriter out) {
    return Plugins.instance(StorageEngine.class, ConfigReader.defaultStorage())
        .inspect(directory, out);
  }

  /**
   * Describes and verifies the log of a group whose backend keeps it in one place for all replicas,
   * without changing anything there. Blocks; replicas may run.
   *
   * @param config configuration of the group
   * @throws ConfigurationException with everything that is wrong with the configuration, or if the
   *     backend keeps its log in the replicas' folders
   * @throws StartException the log cannot be reached
   */
  public static SharedLog.Inspection inspectLog(Path config) {
    QuorateConfig read = new ConfigReader(ConfigSource.read(config, Map.of())).anyNode();
    return requireSharedLog(read).inspect(read.group(), new SystemClock().now().wallNanos());
  }

  static Optional<SharedLog> sharedLog(QuorateConfig config) {
    // Lazily: neither the transport nor the storage engine is wanted here.
    return Guice.createInjector(
            Stage.DEVELOPMENT,
            new StrictModule(),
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
              + " keeps the log in the replicas' own folders: name <data-dir>/<group>/<node>");
    }
    return log.get();
  }

  /**
   * Makes the data directory of a replica whose disk is lost, so that it recovers when it starts
   * (and does not take itself for a new one). Blocks.
   *
   * @return the directory
   * @throws ConfigurationException the backend has no such recovery, or the group is too small;
   *     says what to do instead
   * @throws StartException the directory holds files of a replica, or cannot be made
   */
  public static Path recover(QuorateConfig config) {
    Plugins plugins = Plugins.of(config);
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
