// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import static io.quorate.sim.operator.Procedure.ALL;
import static io.quorate.sim.operator.Procedure.DISKS;
import static io.quorate.sim.operator.Procedure.otherDiskBackend;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs every procedure on every kind of group, with every backend to which both apply. */
@Tag("full")
final class ProcedureTableTest {
  private static final long SEED = Long.getLong("quorate.seed", 1);

  enum Kind {
    NEW,
    GROWN,
    REPLACED_MEMBER,
    MOVED_MEMBER,
    SWITCHED_FROM_DISKS,
    SWITCHED_FROM_S3,
    RESTORED,
    FORCED,
    COPIED;

    List<String> backends() {
      return this == FORCED || this == COPIED ? DISKS : ALL;
    }

    Procedures create(long seed, String backend) {
      String first =
          switch (this) {
            case SWITCHED_FROM_DISKS -> otherDiskBackend(backend);
            case SWITCHED_FROM_S3 -> "s3";
            default -> backend;
          };
      return new Procedures(seed, first, this == GROWN ? 1 : 3);
    }

    void prepare(Procedures group, String backend) throws Exception {
      switch (this) {
        case NEW -> {}
        case GROWN -> group.growToThree();
        case REPLACED_MEMBER -> group.replaceMachine();
        case MOVED_MEMBER -> group.moveMember();
        case SWITCHED_FROM_DISKS, SWITCHED_FROM_S3 -> group.switchTo(backend);
        case RESTORED -> group.restoreBackup();
        case FORCED -> group.forceRecovery();
        case COPIED -> {
          group.replaceMachine();
          group.verify();
          group.copyGroup();
        }
      }
    }
  }

  private static void follow(Procedure procedure, Procedures group, String backend)
      throws Exception {
    switch (procedure) {
      case RESTART -> group.restart();
      case ROLLING_UPGRADE -> group.upgrade();
      case TRANSFER_LEADERSHIP -> group.transferLeadership();
      case FULL_DISK -> group.freeFullDisks();
      case ADD_MEMBER -> group.addMember(false);
      case ADD_LEARNER -> group.addMember(true);
      case REMOVE_MEMBER -> group.removeMember();
      case REPLACE_MACHINE -> group.replaceMachine();
      case MOVE_MEMBER -> group.moveMember();
      case MOVE_GROUP -> group.moveGroup();
      case MOVE_GROUP_BACK -> group.moveGroupAndBack();
      case COPY_GROUP -> group.copyGroup();
      case RESTORE_COPIES -> group.restoreCopies(/* withMembersFiles= */ true);
      case RESTORE_COPIES_WITHOUT_MEMBERS_FILES ->
          group.restoreCopies(/* withMembersFiles= */ false);
      case LOST_DISK -> group.recoverLostDisk();
      case LOST_DISK_OF_TWO -> group.recoverLostDiskOfTwo();
      case OLD_MAJORITY_REPLACED -> group.recoverFromOldMajority(/* keepCopies= */ false);
      case OLD_MAJORITY_KEPT -> group.recoverFromOldMajority(/* keepCopies= */ true);
      case SECOND_GROUP -> group.mountOriginalDisks();
      case LOST_MAJORITY -> group.forceRecovery();
      case DESTROY -> group.destroyAndRecreate();
      case READMIT -> group.readmit();
      case RESTORE_BACKUP -> group.restoreBackup();
      case REBUILD_LOG -> group.rebuildLog();
      case SWITCH_TO_DISKS -> {
        if (DISKS.contains(backend)) {
          group.switchTo(otherDiskBackend(backend));
        } else {
          group.copyDuringCleanup(otherDiskBackend(backend));
        }
      }
      case SWITCH_TO_S3 -> {
        if (DISKS.contains(backend)) {
          group.copyDuringSwitch();
        } else {
          group.switchTo("s3");
        }
      }
    }
  }

  static List<Arguments> cells() {
    List<Arguments> cells = new ArrayList<>();
    for (Procedure procedure : Procedure.values()) {
      for (Kind kind : Kind.values()) {
        for (String backend : procedure.backends()) {
          if (kind.backends().contains(backend)) {
            cells.add(Arguments.of(procedure, kind, backend, SEED + cells.size()));
          }
        }
      }
    }
    return cells;
  }

  @ParameterizedTest(name = "{0} on a {1} {2} group, seed {3}")
  @MethodSource("cells")
  void procedureWorks(Procedure procedure, Kind kind, String backend, long seed) {
    assertThatCode(() -> run(procedure, kind, backend, seed)).doesNotThrowAnyException();
  }

  /** The snapshot has the members of the switch, and only the log has their successors. */
  @ParameterizedTest
  @FieldSource("io.quorate.sim.operator.Procedure#DISKS")
  void replacedMembersStartWithoutMembersFilesAfterSwitch(String backend) throws Exception {
    try (Procedures group = Kind.SWITCHED_FROM_S3.create(SEED, backend)) {
      group.switchTo(backend);
      for (int i = 0; i < 4; i++) {
        group.replaceMachine();
        group.verify();
      }
      group.restoreCopies(/* withMembersFiles= */ false);
      assertThatCode(group::verify).doesNotThrowAnyException();
    }
  }

  /** Runs the cells of one procedure on one kind of group, for the mutants. */
  static @Nullable String firstFailure(Procedure procedure, Kind kind, long seed) {
    for (String backend : procedure.backends()) {
      if (kind.backends().contains(backend)) {
        Throwable failure = catchThrowable(() -> run(procedure, kind, backend, seed));
        if (failure != null) {
          return failure.getMessage();
        }
      }
    }
    return null;
  }

  private static void run(Procedure procedure, Kind kind, String backend, long seed)
      throws Exception {
    try (Procedures group = kind.create(seed, backend)) {
      kind.prepare(group, backend);
      group.verify();
      if (group.random.coin()) {
        group.takeSnapshots();
      }
      follow(procedure, group, backend);
      group.verify();
      // The result must not depend on anything that only the running processes know.
      group.restart();
      group.verify();
    }
  }
}
