// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.plugin;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.log.Entry;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * A log that belongs to a group instead of a replica's folder, to be looked at without a replica.
 * Bound by the module of a backend that keeps such a one; others bind none.
 */
@FunctionalInterface
public interface SharedLog {

  /**
   * Describes and verifies the log without changing anything. Blocks until all of it was read.
   *
   * @param nowNanos the time, since 1970
   * @throws StartException the log cannot be reached
   */
  Inspection inspect(GroupId group, long nowNanos);

  /**
   * Reads the log without changing it. Blocks.
   *
   * @param entries receives the undamaged entries in order
   * @return descriptions of the damage that was found; empty if there is none
   * @throws StartException if the log cannot be reached
   */
  default List<String> read(GroupId group, Consumer<Entry> entries) {
    throw new StartException("this backend cannot list the entries of its log");
  }

  /**
   * Says what keeps a new group of this name from being founded there; empty if nothing does.
   * Changes nothing. Blocks.
   *
   * @throws StartException the log cannot be reached
   */
  default String occupant(GroupId group) {
    return "";
  }

  /**
   * Founds a group that begins with a backup: all of it is there on return, and no group if this
   * fails. Blocks.
   *
   * @param members ascending
   * @throws IOException the state cannot be written
   * @throws StartException there is a group already, or the log cannot be reached
   */
  default void found(GroupId group, List<NodeId> members, GroupSeed seed) throws IOException {
    throw new StartException("this backend cannot begin with a backup");
  }

  /**
   * What was found.
   *
   * @param facts name and value, in the order in which they are worth reading
   * @param notes what is no damage, but worth knowing
   * @param damage a sentence each; empty: everything is as it was written
   * @param createdLastHour objects written in the last hour by their own times, and still there;
   *     each was paid for once
   */
  record Inspection(
      List<Map.Entry<String, String>> facts,
      List<String> notes,
      List<String> damage,
      long createdLastHour) {

    /** Copies the lists. */
    public Inspection {
      facts = List.copyOf(facts);
      notes = List.copyOf(notes);
      damage = List.copyOf(damage);
    }
  }
}
