// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import io.quorate.api.NodeId;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.LogSeal;
import io.quorate.core.identity.MemberDirectory;
import java.util.Arrays;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The replicated state that {@linkplain ControlCommand control commands} maintain. Snapshots omit
 * it until the first record activates a level, so it must equal {@link #INITIAL} until then.
 *
 * @param level the active feature level
 * @param changedSlot the slot at which this state or the membership last changed
 * @param directories the data directory that holds each member's name
 */
public record ControlState(
    int level, long changedSlot, SortedMap<NodeId, MemberDirectory> directories) {
  /** The highest feature level that this release supports. */
  public static final int LEVEL_MAX = 1;

  /** The key of the status detail that reports the active feature level. */
  public static final String LEVEL_DETAIL = "feature_level";

  static final ControlState INITIAL = new ControlState(0, 0, new TreeMap<>());

  /** Makes an immutable copy of the map. */
  public ControlState {
    directories = Collections.unmodifiableSortedMap(new TreeMap<>(directories));
  }

  /** Returns the state after a command at the given slot. An outdated command changes nothing. */
  ControlState afterCommand(ControlCommand command, long slot, byte[] configuration) {
    // At level 0, the slot of the last membership change is unknown, so compare the members too.
    if (command.baseSlot() < changedSlot
        || !Arrays.equals(command.baseConfiguration(), configuration)) {
      return this;
    }
    int nextLevel = level;
    SortedMap<NodeId, MemberDirectory> next = new TreeMap<>(directories);
    for (ControlRecord record : command.records()) {
      switch (record) {
        case ControlRecord.ActivateLevel activate ->
            nextLevel = Math.max(nextLevel, activate.level());
        case ControlRecord.AssignDirectory assign ->
            next.put(assign.member(), new MemberDirectory(assign.id(), slot));
      }
    }
    return nextLevel == 0 ? this : new ControlState(nextLevel, slot, next);
  }

  /** Returns the state after a configuration entry, which frees the names that it lacks. */
  ControlState afterConfiguration(byte[] configuration, long slot) {
    return level == 0 ? this : retain(Configuration.decode(configuration), slot);
  }

  /**
   * Returns the state after a backend switch. While the log is in an object store, directories are
   * replaced without a record, so a switch from such a log records them anew.
   */
  ControlState afterSeal(LogSeal seal, long slot) {
    if (!seal.directories().isEmpty()) {
      SortedMap<NodeId, MemberDirectory> recorded = new TreeMap<>();
      seal.directories()
          .forEach((member, id) -> recorded.put(member, new MemberDirectory(id, slot)));
      return new ControlState(Math.max(1, level), slot, recorded);
    }
    Configuration kept = seal.predecessorLog() == null ? seal.members() : Configuration.UNKNOWN;
    return level == 0 ? this : retain(kept, slot);
  }

  private ControlState retain(Configuration members, long slot) {
    SortedMap<NodeId, MemberDirectory> kept = new TreeMap<>();
    directories.forEach((member, directory) -> {
      if (members.has(member)) {
        kept.put(member, directory);
      }
    });
    return new ControlState(level, slot, kept);
  }

  static String unsupportedLevelMessage(int level) {
    return "feature level "
        + level
        + " is required, but this release supports up to level "
        + LEVEL_MAX
        + ". Upgrade Quorate";
  }
}
