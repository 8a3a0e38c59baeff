// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import static io.quorate.sim.operator.Replicas.snapshots;

import io.quorate.api.NodeId;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.identity.DirectoryTools;
import io.quorate.core.log.RecoveryStartPosition;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.Backend;
import io.quorate.core.port.ObjectStore;
import io.quorate.core.port.RemoteLogManager;
import io.quorate.core.port.SnapshotStore;
import io.quorate.core.recovery.ForcedRecovery;
import io.quorate.core.recovery.LostDiskRecovery;
import io.quorate.core.recovery.RestoredGroupState;
import io.quorate.core.runtime.switching.BackendMetadata;
import io.quorate.core.snapshot.SnapshotInput;
import io.quorate.sim.cluster.RemoteLogPlugin;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.cluster.SimProvisioner;
import io.quorate.sim.disk.SimDisk;
import io.quorate.sim.world.CrashSwitch;
import io.quorate.sim.world.SimRandom;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** Runs {@code io.quorate.core.recovery} on stopped machines, as the command line tool does. */
record RecoveryTools(Fleet fleet, SimRandom random) implements RemoteLogPlugin.BlockingContext {
  record Backup(SnapshotRef snapshot, byte[] content, long takenSecond) {
    static Backup of(SimNode machine) {
      machine.disk().heal();
      SnapshotRef newest = snapshots(machine).list().getLast();
      try (InputStream in = snapshots(machine).open(newest)) {
        return new Backup(newest, in.readAllBytes(), wallSecond(machine));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    /** Returns the restore number and the checksum, from which a restore derives the group id. */
    String restoreId(SimNode machine) {
      return wallSecond(machine) + "/" + HexFormat.of().formatHex(snapshot.sha256());
    }
  }

  static long wallSecond(SimNode machine) {
    return machine.clock().now().wallNanos() / Fleet.SECOND;
  }

  /** Runs {@code init} for a member of a group that uses disks. */
  void initialize(SimNode machine) {
    ConfigFile file = fleet.file(machine);
    DirectoryTools.initialize(machine.disk().members(), file.names(), file.groupId());
  }

  /** Runs {@code recover --moved}. */
  void declareMoved(SimNode machine) {
    DirectoryTools.declareMoved(Replicas.stored(machine), fleet.file(machine).members());
  }

  /** Runs {@code recover --copy}. */
  void declareCopy(SimNode machine) {
    byte[] switched = machine.disk().backend().read();
    if (switched != null && !BackendMetadata.decode(switched).oldLogDeleted()) {
      machine.disk().backend().replace(BackendMetadata.decode(switched).withoutOldLog().encode());
    }
    DirectoryTools.declareCopy(Replicas.stored(machine), fleet.file(machine).members());
  }

  /** Runs {@code recover --lost-disk}. */
  void recoverLostDisk(SimNode machine)
      throws Backend.CannotRecover, LostDiskRecovery.GroupUnavailable {
    var recovery =
        new LostDiskRecovery(
            machine.configFile(),
            machine.location().listed(),
            SimProvisioner.statusesSeenBy(machine),
            fleet.backends()::backend);
    recovery.execute(
        machine.disk().members(),
        machine.disk().backend(),
        writer -> writer.accept(machine.disk().openLog()));
    machine.disk().setLogBackend(recovery.backend().name());
  }

  /** Runs {@code recover --force-members}. */
  void forceMembers(SimNode survivor, BackendSpec backend, long second)
      throws Backend.CannotRecover {
    survivor.disk().heal();
    ForcedRecovery.plan(
            fleet.backends().backend(backend),
            survivor.id(),
            Replicas.stored(survivor),
            survivor.disk().openLog(),
            snapshots(survivor),
            second,
            seal -> !fleet.backends().usesObjectStore(seal.successor()))
        .execute(random.nextLong() | 1);
  }

  /** Runs {@code admin restore} for empty machines that have the same configuration file. */
  void restore(Backup backup, List<SimNode> machines) throws IOException, Backend.CannotRecover {
    restore(backup, machines, wallSecond(machines.getFirst()));
  }

  void restore(Backup backup, List<SimNode> machines, long second)
      throws IOException, Backend.CannotRecover {
    ConfigFile file = fleet.file(machines.getFirst());
    SnapshotRef old = backup.snapshot();

    long floor =
        RecoveryStartPosition.floor(second, backup.takenSecond(), old.epoch(), old.lastIndex());
    var restored = new RestoredGroupState(fleet.cluster().group(), second, floor);
    SnapshotRef draft =
        restored.draft(new SnapshotInput(new ByteArrayInputStream(backup.content())).header());
    SnapshotStore.Content state =
        out -> restored.copy(new ByteArrayInputStream(backup.content()), out);
    RemoteLogManager log = fleet.backends().remoteLog(file.backend(), this, random);
    if (log != null) {
      log.create(
          new UUID(random.nextLong(), random.nextLong()),
          floor,
          file.names(),
          new SimDisk().openSnapshots().save(draft, state),
          state);
      return;
    }
    byte[] hardState = fleet.backends().backend(file.backend()).afterRestore(draft.base(), floor);
    for (SimNode machine : machines) {
      machine.disk().openLog().initialize(hardState, snapshots(machine).save(draft, state).base());
      restored.writeMembers(machine.disk().members(), file.names(), old.sha256());
      machine.disk().setLogBackend(file.backend().name());
    }
  }

  @Override
  public ObjectStore openStore() {
    return Objects.requireNonNull(fleet.cluster().objectStore())
        .open(NodeId.of("operator"), new CrashSwitch(), random);
  }

  @Override
  public void await(CompletableFuture<?> future, Duration timeout) {
    fleet.world().runUntil(future::isDone, nanoTime() + timeout.toNanos());
    if (fleet.world().failure() != null) {
      throw new IllegalStateException(fleet.world().failure());
    }
  }

  @Override
  public long nanoTime() {
    return fleet.world().now();
  }
}
