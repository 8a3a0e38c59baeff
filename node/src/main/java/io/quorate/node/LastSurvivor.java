// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.api.NodeId;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.peers.Membership;
import io.quorate.core.port.Backend;
import io.quorate.core.port.SmallFile;
import io.quorate.core.recovery.ForcedStart;
import io.quorate.node.config.ConfigurationException;
import io.quorate.node.plugin.StartException;
import io.quorate.node.plugin.StorageEngine;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;

/**
 * A replica whose group has lost a majority for good, and that is to go on as a group of one: what
 * it has counts, whatever of it was committed. What others acknowledged and it never got is lost.
 * Those who belonged to the old group are refused by the new one, and refuse it. Indexes and epochs
 * continue above all that the old group can have reached.
 *
 * <p>Holds the replica's files until it is closed.
 */
public final class LastSurvivor implements AutoCloseable {
  private final StorageEngine.Opened files;
  private final Membership membership;
  private final ForcedStart start;
  private final long second;

  private LastSurvivor(
      StorageEngine.Opened files, Membership membership, ForcedStart start, long second) {
    this.files = files;
    this.membership = membership;
    this.start = start;
    this.second = second;
  }

  /**
   * Reads what the replica has; changes nothing. Blocks.
   *
   * @throws ConfigurationException the backend has no such way, or the files are not whole; says
   *     what to do instead
   * @throws StartException there are no files of the replica, it runs, or another member does
   */
  public static LastSurvivor open(QuorateConfig config) {
    Plugins plugins = Plugins.of(config);
    Backend backend = plugins.backend();
    StorageEngine storage = plugins.storage();
    Path directory = config.dataDirectory();
    if (!backend.needs().objects() && storage.filesOfReplica(directory).isEmpty()) {
      throw new StartException(directory + " holds no files of a replica");
    }
    NodeId running = Neighbours.running(config);
    if (running != null) {
      throw new StartException(
          running
              + " of group "
              + config.group()
              + " is running: if a majority can be started, start it, and replace the lost members"
              + " with quorate admin replace; if not, stop "
              + running
              + " first");
    }
    StorageEngine.Opened files =
        storage.open(directory, config.group(), config.node(), backend.name());
    boolean opened = false;
    try {
      LastSurvivor survivor = read(config, backend, files);
      opened = true;
      return survivor;
    } catch (Backend.CannotRecover e) {
      throw new ConfigurationException(String.valueOf(e.getMessage()));
    } finally {
      if (!opened) {
        files.close();
      }
    }
  }

  private static LastSurvivor read(
      QuorateConfig config, Backend backend, StorageEngine.Opened files)
      throws Backend.CannotRecover {
    SmallFile record = files.members();
    if (record == null) {
      throw new Backend.CannotRecover("this storage does not remember the members of a group");
    }
    Membership membership =
        Membership.read(record, config.node(), List.copyOf(config.members().keySet()), 0);
    long second = RecoveryClock.nextSecond();
    ForcedStart start =
        ForcedStart.plan(
            backend, config.node(), membership, files.log(), files.snapshots(), second);
    return new LastSurvivor(files, membership, start, second);
  }

  /** The members until now, as the replica knows them. */
  public Configuration members() {
    return membership.configuration();
  }

  /** The last entry of its log. */
  public long lastSlot() {
    return start.head().slot();
  }

  /** Consensus time of its last entry, about. */
  public Instant lastWritten() {
    return Instant.EPOCH.plusNanos(start.head().timeFloorNanos());
  }

  /** Returns the number above which indexes, session ids and epochs will continue. */
  public long continuesAbove() {
    return start.floor();
  }

  /** Makes it the only member. Whoever is to be with it joins anew. Blocks. */
  public void goOnAlone() {
    RecoveryClock.await(second);
    start.carryOut(new SecureRandom().nextLong() | 1);
  }

  /** Frees the files. */
  @Override
  public void close() {
    files.close();
  }
}
