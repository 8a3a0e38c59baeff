// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.port;

import io.quorate.api.NodeId;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.LogSeal;
import io.quorate.core.log.SnapshotRef;
import java.io.IOException;
import java.util.List;
import java.util.SortedMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Creates and retires the log of one group in an object store when the group switches backends.
 *
 * <p>A location holds at most one live log at a time, and successive logs have increasing epochs.
 * Any number of replicas may call these methods concurrently, and may repeat them after a crash.
 * All methods block, so the replica loop never calls them. Exception messages are meant for users.
 */
public interface RemoteLogManager {
  /**
   * A log at the time when its root was read.
   *
   * @param epoch the log's last epoch at that time
   * @param retiredBy the id of the group that retired the log, if that is known
   */
  record LogState(UUID id, long epoch, boolean retired, GroupIdentity retiredBy) {
    /** Returns the state of a log that is not retired. */
    public static LogState live(UUID id, long epoch) {
      return new LogState(id, epoch, false, GroupIdentity.UNKNOWN);
    }
  }

  /**
   * Returns true if both logs are known to be at the same location in the same object store. Does
   * not block.
   */
  default boolean hasSameLocation(RemoteLogManager other) {
    return equals(other);
  }

  /**
   * Returns the ID of the live log at this location, or null if there is none or it is retired.
   *
   * @throws IOException if the store cannot be read
   */
  @Nullable UUID id() throws IOException;

  /**
   * Returns the latest log at this location, even if it is retired, or null if there is none.
   *
   * @throws IOException if the store cannot be read
   */
  @Nullable LogState state() throws IOException;

  /**
   * Returns the log that a replica with this hard state has last read from the store, or null if it
   * is unknown. Does not block.
   */
  @Nullable LogState lastSeen(byte[] hardState);

  /**
   * Checks that a log can be created at this location.
   *
   * @throws IOException if the store fails the compatibility check or already holds a live log of
   *     this group
   */
  void checkVacant() throws IOException;

  /** Writes a temporary object, with which other replicas verify that they use the same store. */
  void writeMarker(UUID marker) throws IOException;

  /** Returns true if the store has the object that {@link #writeMarker} wrote. */
  boolean hasMarker(UUID marker) throws IOException;

  /** Deletes the object that {@link #writeMarker} wrote, if it exists. */
  void deleteMarker(UUID marker) throws IOException;

  /**
   * Creates a log that continues from a snapshot. Does nothing if that log was created before, even
   * if it has since been retired.
   *
   * @param id the ID of the new log
   * @param epoch a lower bound; all leaders of the new log use higher epochs
   * @param members the initial members, of which the first becomes the leader if it is running
   * @param snapshot the snapshot that the log continues from
   * @param content writes the content of the snapshot
   * @throws IOException if the store fails or holds another live log
   */
  void create(
      UUID id,
      long epoch,
      List<NodeId> members,
      SnapshotRef snapshot,
      SnapshotStore.Content content)
      throws IOException;

  /**
   * Stores a backup beside a live log, unless it has one. {@link #retire} keeps the backup, and
   * {@link #destroy} deletes it.
   *
   * @return the address of the backup, or null if none was written
   */
  @Nullable String keepBackup(UUID id, byte[] manifest, SnapshotStore.Content content)
      throws IOException;

  /**
   * Permanently blocks writes to a log, and then deletes its objects. A log with a different ID is
   * never modified.
   *
   * @param id the ID of the log to retire
   * @param successor the name of the backend that replaces the log, for use in messages
   * @param group the id to record for {@link LogState#retiredBy}
   * @throws IOException if the store fails; calling this method again completes the work
   */
  void retire(UUID id, String successor, GroupIdentity group) throws IOException;

  /**
   * Retires a log like {@link #retire(UUID, String, GroupIdentity)}, and lets a new group use its
   * location. The log may have been retired by a switch.
   *
   * @throws IOException if the store fails, or objects were kept that may hold the log's data
   */
  void destroy(UUID id, GroupIdentity group) throws IOException;

  /**
   * Makes {@link #create} do nothing for a log that a switch has not created yet. Call {@link
   * #destroy} afterwards to free the location.
   */
  void preventCreation(UUID id, GroupIdentity group) throws IOException;

  /** Returns the addresses that replicas have registered with a log. */
  SortedMap<NodeId, String> registeredAddresses(UUID id) throws IOException;

  /** Reads a live log, and returns the switches that its entries propose, valid or not. */
  List<LogSeal> findSeals(UUID id) throws IOException;
}
