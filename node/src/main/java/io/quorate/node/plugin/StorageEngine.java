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

  /** The open files of one replica. */
  interface Opened extends AutoCloseable {
    /** Returns the store for the log and hard state. It is closed with this object. */
    LogStore log();

    /** Returns the snapshot store. It is closed with this object. */
    SnapshotStore snapshots();

    /**
     * Returns the file that stores the group membership, or null if unsupported. Without it, the
     * group cannot detect that a restarted replica has lost its files.
     */
    default @Nullable SmallFile members() {
      return null;
    }

    /**
     * Returns the file in which the replica stores hashes of its command results. They are used to
     * verify that replaying the log after a restart produces the same results. The file is replaced
     * about once a second and need not be synced. If this method returns null, replayed results are
     * compared only with those of other replicas.
     */
    default @Nullable SmallFile results() {
      return null;
    }

    /**
     * Returns the file that records the state machine's name, or null if only snapshots record it.
     */
    default @Nullable SmallFile stateMachineName() {
      return null;
    }

    /** Durably deletes the file returned by {@link #results}, if it exists. */
    default void deleteResults() {
      SmallFile file = results();
      if (file != null) {
        // An empty file is equivalent to a missing one, because the replica ignores content that it
        // cannot decode.
        file.replace(new byte[0]);
      }
    }

    /**
     * Returns the durable file that records the last backend switch, or null if this engine does
     * not support switching. An engine that returns a file must also implement {@link #replaceLog},
     * {@link StorageEngine#storedBackend} and {@link StorageEngine#readBackendFile}.
     */
    default @Nullable SmallFile backendFile() {
      return null;
    }

    /**
     * Deletes the log and the hard state, and assigns the directory to another backend. Afterwards,
     * {@link #log} returns the new log, which has not been recovered yet. After a crash during this
     * call, it must be possible to open the directory and repeat the call.
     *
     * @param initializer recovers the empty log and writes its initial state
     */
    default void replaceLog(String backend, Consumer<LogStore> initializer) {
      throw new UnsupportedOperationException(
          "this storage engine does not support backend switching");
    }

    /** Returns the free disk space, or {@link Long#MAX_VALUE} if it is unknown. Thread-safe. */
    default long freeBytes() {
      return Long.MAX_VALUE;
    }

    /** Closes the files and releases their lock. This method is idempotent. */
    @Override
    void close();
  }

  /**
   * Opens a replica's files, creating them on first start. This call blocks.
   *
   * @param directory the replica's own directory, created if missing
   * @param backend the name of the backend that owns the files
   * @throws StartException if the directory is not writable, is in use by another process, belongs
   *     to another group, node or backend, or is corrupt
   */
  Opened open(Path directory, GroupId group, NodeId node, String backend);

  /**
   * Returns the backend that {@link #open} accepts for a directory, or null if none is recorded.
   * The directory may be in use.
   *
   * @throws StartException if the directory cannot be read
   */
  default @Nullable String storedBackend(Path directory) {
    return null;
  }

  /**
   * Returns the name of the stopped replica that a directory belongs to. This call blocks.
   *
   * @throws StartException if the directory is in use, or holds no replica
   */
  default NodeId storedNode(Path directory) {
    return NodeId.of(String.valueOf(directory.getFileName()));
  }

  /**
   * Returns the content of {@link Opened#backendFile}, or null if there is none. The directory may
   * be in use.
   *
   * @throws StartException if the file cannot be read
   */
  default byte @Nullable [] readBackendFile(Path directory) {
    return null;
  }

  /** Like {@link #readBackendFile}, but for {@link Opened#members}. */
  default byte @Nullable [] readMembersFile(Path directory) {
    return null;
  }

  /**
   * Lists the replica files in a directory. If there are none, a replica can be created there. This
   * call blocks. It does not modify the directory.
   */
  default List<String> filesOfReplica(Path directory) {
    return List.of();
  }

  /**
   * Creates the files for a replica that lost its disk. If the process crashes during this call, no
   * replica can start from the partial files. This call blocks.
   *
   * @param fill writes the replica's initial state
   * @throws StartException if the directory already contains replica files or cannot be used
   */
  default void replaceLost(
      Path directory, GroupId group, NodeId node, String backend, Consumer<Opened> fill) {
    throw new StartException("this storage engine does not support recovery from a lost disk");
  }

  /**
   * Discards the files of a stopped replica. No replica can start in the directory until {@link
   * #replaceLost} has filled it again. This call blocks.
   *
   * @throws StartException if the directory is in use or cannot be changed
   */
  default void discard(Path directory) {
    throw new StartException(directory + " already contains replica files. Move them aside");
  }

  /**
   * Deletes the files of a stopped replica, if there are any. After a crash during this call, no
   * replica can start from the remaining files, and the call can be repeated. This call blocks.
   *
   * @throws StartException if the directory is in use, belongs to another replica or cannot be
   *     changed
   */
  default void delete(Path directory, GroupId group, NodeId node) {
    throw new StartException("this storage engine does not support deleting a replica");
  }

  /**
   * Returns the durable file that lists the destroyed groups of a directory, or null if this engine
   * cannot destroy a group. The file must survive {@link #delete}. This call does not block.
   */
  default @Nullable SmallFile tombstoneFile(Path directory) {
    return null;
  }

  /**
   * Describes and verifies a data directory without modifying it. This call blocks.
   *
   * @param out receives the description, one item per line
   * @return true if no corruption was found
   * @throws StartException if the directory does not exist or was not created by this engine
   */
  boolean inspect(Path directory, java.io.PrintWriter out);

  /**
   * Reads the log of a stopped replica without changing it. This call blocks.
   *
   * @param entries receives the undamaged entries in order, whether or not they are committed
   * @return descriptions of the damage that was found; empty if there is none
   * @throws StartException if the directory is in use, or holds no replica
   */
  default List<String> readLog(Path directory, Consumer<Entry> entries) {
    throw new StartException("this storage engine does not support listing log entries");
  }

  /**
   * Reads and verifies the snapshots and metadata of a stopped replica without changing them. This
   * call blocks.
   *
   * @throws StartException if the directory is in use, is damaged, or holds no replica
   */
  default StoredState readState(Path directory) {
    throw new StartException("this storage engine does not support replaying a data directory");
  }
}
