// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import java.util.List;

/** The procedures of {@code docs/operating} that change a group. */
public enum Procedure {
  RESTART,
  ROLLING_UPGRADE,
  TRANSFER_LEADERSHIP,
  FULL_DISK,
  ADD_MEMBER,
  ADD_LEARNER,
  REMOVE_MEMBER,
  REPLACE_MACHINE,
  MOVE_MEMBER,
  MOVE_GROUP,
  MOVE_GROUP_BACK,
  COPY_GROUP,
  RESTORE_COPIES,
  RESTORE_COPIES_WITHOUT_MEMBERS_FILES,
  LOST_DISK,
  LOST_DISK_OF_TWO,
  OLD_MAJORITY_REPLACED,
  OLD_MAJORITY_KEPT,
  SECOND_GROUP,
  LOST_MAJORITY,
  READMIT,
  RESTORE_BACKUP,
  REBUILD_LOG,
  SWITCH_TO_DISKS,
  SWITCH_TO_S3,
  DESTROY;

  static final List<String> DISKS = List.of("raft", "vsr", "paxos");
  static final List<String> ALL = List.of("raft", "vsr", "paxos", "s3");

  /** Returns the backends to which this procedure applies. */
  public List<String> backends() {
    return switch (this) {
      case REBUILD_LOG -> List.of("s3");
      case ADD_LEARNER,
          LOST_DISK_OF_TWO,
          OLD_MAJORITY_REPLACED,
          OLD_MAJORITY_KEPT,
          COPY_GROUP,
          RESTORE_COPIES,
          RESTORE_COPIES_WITHOUT_MEMBERS_FILES,
          SECOND_GROUP,
          LOST_MAJORITY,
          READMIT ->
          DISKS;
      default -> ALL;
    };
  }

  public static String otherDiskBackend(String backend) {
    return DISKS.get((DISKS.indexOf(backend) + 1) % DISKS.size());
  }
}
