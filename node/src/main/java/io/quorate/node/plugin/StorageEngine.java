// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.plugin;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.log.Entry;
import io.quorate.core.port.LogStore;
import io.quorate.core.port.SmallFile;
import io.quorate.core.port.SnapshotStore;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Opens the durable files of replicas. */
public interface StorageEngine {

  /** What one replica keeps on disk; open until closed. */
  interface Opened extends AutoCloseable {
    /** The log and the hard state; closed together with this. */
    LogStore log();

    /** The snapshots; closed together with this. */
    SnapshotStore snapshots();

    /**
     * Where the replica keeps what it remembers of its group; null if this storage has no place for
     * it, then a replica that comes back without its files is not told from one that has them.
     */
    default @Nullable SmallFile members() {
      return null;
    }

    /**
     * Returns the file in which the replica keeps hashes of its results, to check the replay after
     * a restart. It is replaced about once a second, and need not be synced. If this returns null,
     * a replay is compared with other replicas only.
     */
    default @Nullable SmallFile results() {
      return null;
    }

    /** Durably deletes the file of {@link #results}, if it exists. */
    default void deleteResults() {
      SmallFile file = results();
      if (file != null) {
        file.replace(new byte[0]); // a replica ignores a record that it cannot decode
      }
    }

    /** Frees the files and their lock; twice is harmless. */
    @Override
    void close();
  }

  /**
   * Opens the files of one replica, or creates them at its first start. Blocks.
   *
   * @param directory of this replica alone; created if missing
   * @param backend name of the protocol whose files they are
   * @throws StartException the folder cannot be written, is in use by another process, belongs to
   *     another group or node, was written by another protocol, or is damaged
   */
  Opened open(Path directory, GroupId group, NodeId node, String backend);

  /**
   * Names the files in a directory that belong to a replica; empty: one can be made there. Changes
   * nothing. Blocks.
   */
  default List<String> filesOfReplica(Path directory) {
    return List.of();
  }

  /**
   * Makes the files of a replica that takes the place of one whose disk is lost; after a crash in
   * between no replica starts on them. Blocks.
   *
   * @param fill writes what the replica must find when it starts
   * @throws StartException the directory holds files of a replica, or cannot be used
   */
  default void replaceLost(
      Path directory, GroupId group, NodeId node, String backend, Consumer<Opened> fill) {
    throw new StartException("this storage cannot replace a replica whose disk is lost");
  }

  /**
   * Describes and verifies a directory without changing anything in it. Blocks.
   *
   * @param out gets the description, a fact a line
   * @return whether everything found is as it was written
   * @throws StartException the folder does not exist or is not one of this engine's
   */
  boolean inspect(Path directory, java.io.PrintWriter out);

  /**
   * Reads the log of a stopped replica without changing it. Blocks.
   *
   * @param entries receives the undamaged entries in order, whether or not they are committed
   * @return descriptions of the damage that was found; empty if there is none
   * @throws StartException if the directory is in use, or holds no replica
   */
  default List<String> readLog(Path directory, Consumer<Entry> entries) {
    throw new StartException("this storage cannot list the entries of its log");
  }
}
