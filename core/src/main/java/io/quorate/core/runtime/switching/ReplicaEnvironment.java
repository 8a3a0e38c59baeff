// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.switching;

import io.quorate.api.NodeId;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.LogSeal;
import io.quorate.core.identity.Tombstone;
import io.quorate.core.lifecycle.StartupProbe;
import io.quorate.core.port.Backend;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.LogStore;
import io.quorate.core.port.ObjectStore;
import io.quorate.core.port.RemoteLogManager;
import io.quorate.core.port.SmallFile;
import io.quorate.core.port.SnapshotStore;
import io.quorate.core.runtime.shared.ReplicaComponents;
import java.io.IOException;
import java.util.List;
import java.util.SortedMap;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Provides the backends, storage and connections that a {@link ReplicaLifecycle} uses. */
public interface ReplicaEnvironment {
  /** Returns the probe for the configured peers and object store. */
  StartupProbe probe();

  /** Returns the name of the backend that created the data directory, or null if it is unknown. */
  @Nullable String storedBackend();

  /** See {@link LogStore#peekHardState}. Called before any backend is opened. */
  byte @Nullable [] storedHardState();

  /** Returns a random id for a start of the given generation. */
  long newStartId(int generation);

  /** Returns true if a backend keeps its log in an object store. */
  boolean usesObjectStore(BackendSpec spec);

  /**
   * Opens a backend's object store, or returns {@link ObjectStore#NONE} if it uses none.
   *
   * @throws IOException if the store is unavailable. The call can be repeated
   */
  ObjectStore openObjectStore(BackendSpec spec) throws IOException;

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
   * Returns the components for one generation. The transport is new, and the log has not been
   * recovered yet. The state machine, metrics, observer and snapshot store are the same in every
   * call. The transport must reject peers of other generations.
   */
  ReplicaComponents open(BackendSpec spec, InitialMembership members, ObjectStore objects);

  /** Returns the snapshot store, which all generations share. */
  SnapshotStore snapshots();

  /** Returns the members file, or null if the storage engine has none. */
  @Nullable SmallFile membersFile();

  /** Returns the file for the {@link BackendMetadata}, or null if the storage engine has none. */
  @Nullable SmallFile backendFile();

  /** Returns the destroyed groups that have used the data directory. */
  Tombstone tombstone();

  /**
   * Handles {@link Gateway.Subject#DESTROY} without blocking.
   *
   * @throws IllegalArgumentException if the request is refused
   */
  default void destroy(byte[] request, Gateway.ReplySink sink, long tag) {
    throw new IllegalArgumentException("this replica cannot be destroyed remotely");
  }

  /** Closes and deletes the local log, creates an empty one, and passes it to the initializer. */
  void replaceLog(String backend, Consumer<LogStore> initializer);

  /**
   * Writes the newest snapshot as a backup beside a log that is about to be deleted. Thread-safe
   * and blocking.
   */
  default void backUpBeside(RemoteLogManager log, UUID id, LogSeal seal, GroupIdentity group)
      throws IOException {}

  /** Returns the disk space that is available for snapshots. Thread-safe. */
  long freeBytes();

  /** Returns the address that this replica is configured to announce, or an empty string. */
  default String address() {
    return "";
  }

  /** Returns the addresses in the configuration file, including that of {@code --join}. */
  SortedMap<NodeId, String> listedAddresses();

  /** Returns the other replicas whose addresses are known. Thread-safe. */
  List<NodeId> peers();

  /** Returns a client connection to another replica, opening it on first use. Thread-safe. */
  Gateway gateway(NodeId peer);
}
