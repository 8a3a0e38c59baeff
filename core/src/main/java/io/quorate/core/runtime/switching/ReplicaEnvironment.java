// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.switching;

import io.quorate.api.NodeId;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.port.Backend;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.LogStore;
import io.quorate.core.port.RemoteLogManager;
import io.quorate.core.port.SmallFile;
import io.quorate.core.port.SnapshotStore;
import io.quorate.core.runtime.replica.Replica;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Provides the backends, storage and connections that a {@link BackendSwitchingReplica} uses. */
public interface ReplicaEnvironment {
  /**
   * Returns the backend for a specification. Thread-safe.
   *
   * @throws IllegalArgumentException if the backend is not installed or the settings are invalid
   */
  Backend backend(BackendSpec spec);

  /**
   * Returns the backend's log in the object store, or null if the backend uses the replicas' disks.
   * This method is thread-safe and opens no connections.
   */
  @Nullable RemoteLogManager remoteLog(BackendSpec spec);

  /**
   * Returns the components for one generation. The transport, object store and membership are new,
   * and the log has not been recovered yet. The state machine, metrics, observer and snapshot store
   * are the same in every call. The transport must reject peers of other generations.
   *
   * @throws ObsoleteBackendException if the replica should follow its peers without starting
   * @throws java.io.UncheckedIOException if the object store is unavailable during a switch. The
   *     call can be repeated
   */
  Replica.Components open(int generation, BackendSpec spec);

  /** Returns the snapshot store, which all generations share. */
  SnapshotStore snapshots();

  /** Returns the members file, or null if the storage engine has none. */
  @Nullable SmallFile membersFile();

  /** Returns the file for the {@link BackendMetadata}, or null if the storage engine has none. */
  @Nullable SmallFile backendFile();

  /** Closes and deletes the local log, creates an empty one, and passes it to the initializer. */
  void replaceLog(String backend, Consumer<LogStore> initializer);

  /** Returns the disk space that is available for snapshots. Thread-safe. */
  long freeBytes();

  /** Returns the other replicas whose addresses are known. Thread-safe. */
  List<NodeId> peers();

  /** Returns a client connection to another replica, opening it on first use. Thread-safe. */
  Gateway gateway(NodeId peer);
}
