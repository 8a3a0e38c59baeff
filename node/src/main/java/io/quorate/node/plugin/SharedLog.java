// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.plugin;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.log.Entry;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.ObjectStore;
import io.quorate.core.port.RemoteLogManager;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Direct access to a log that all replicas share, without running a replica. Only backends with
 * such a log bind this interface.
 */
public interface SharedLog {

  /**
   * Describes and verifies the log without modifying it. Blocks until the whole log is read.
   *
   * @param nowNanos the current time in nanoseconds since 1970
   * @throws StartException if the log is unreachable
   */
  Inspection inspect(GroupId group, long nowNanos);

  /**
   * Reads the log without changing it. This call blocks.
   *
   * @param entries receives the undamaged entries in order
   * @return descriptions of the damage that was found; empty if there is none
   * @throws StartException if the log cannot be reached
   */
  List<String> read(GroupId group, Consumer<Entry> entries);

  /**
   * Returns the reason why a group with this name cannot be created, or an empty string if it can.
   * This call blocks. It does not modify the log.
   *
   * @throws StartException if the log is unreachable
   */
  String occupant(GroupId group);

  /**
   * Returns true if the log was restored from the same backup as the given snapshot, and no replica
   * has used it. {@link #found} replaces such a log. This call blocks.
   *
   * @throws StartException if the log is unreachable
   */
  boolean isUnusedRestore(GroupId group, SnapshotRef snapshot);

  /**
   * Creates a group with an empty log. This call blocks.
   *
   * @param members the members in ascending order, or an empty list if they are unknown
   * @throws StartException if the group already exists or the log is unreachable
   */
  void initialize(GroupId group, List<NodeId> members);

  /**
   * Creates a group from a backup. If this method fails, no group is created. This call blocks.
   *
   * @param members the members in ascending order
   * @throws IOException if the state cannot be written
   * @throws StartException if the group already exists or the log is unreachable
   */
  void found(GroupId group, List<NodeId> members, GroupSeed seed) throws IOException;

  /**
   * Returns the operations that a backend switch performs on the log of a group, or empty if this
   * backend does not support them. This call does not contact the store.
   */
  Optional<RemoteLogManager> remoteLog(GroupId group);

  /**
   * Like {@link #remoteLog(GroupId)}, for an application that has replaced the {@link
   * ObjectStorage}.
   *
   * @param store opens the application's store, or throws {@link StartException}
   */
  Optional<RemoteLogManager> remoteLog(GroupId group, Supplier<ObjectStore> store);

  /** Returns a name that identifies the store, such as its endpoint and bucket. */
  String storeName();

  /**
   * The result of inspecting a log.
   *
   * @param facts name-value pairs in display order
   * @param notes findings that are not corruption
   * @param damage one sentence per problem; empty if the log is intact
   * @param createdLastHour the number of existing objects with a timestamp in the last hour, each
   *     of which cost one billed write
   */
  record Inspection(
      List<Map.Entry<String, String>> facts,
      List<String> notes,
      List<String> damage,
      long createdLastHour) {

    /** Makes immutable copies of the lists. */
    public Inspection {
      facts = List.copyOf(facts);
      notes = List.copyOf(notes);
      damage = List.copyOf(damage);
    }
  }
}
