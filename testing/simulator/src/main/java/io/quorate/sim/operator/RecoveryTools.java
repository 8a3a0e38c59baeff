// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.peers.Membership;
import io.quorate.core.log.RecoveryStartPosition;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.Backend;
import io.quorate.core.port.RemoteLogManager;
import io.quorate.core.port.SnapshotStore;
import io.quorate.core.recovery.ForcedRecovery;
import io.quorate.core.recovery.LostDiskRecovery;
import io.quorate.core.recovery.RestoredGroupState;
import io.quorate.core.runtime.switching.BackendSwitchStatus;
import io.quorate.core.snapshot.SnapshotInput;
import io.quorate.sim.disk.SimDisk;
import io.quorate.sim.disk.SimSnapshotStore;
import io.quorate.sim.world.CrashSwitch;
import io.quorate.sim.world.SimRandom;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.UUID;

/** Runs {@code io.quorate.core.recovery} on stopped machines, as the command line tool does. */
record RecoveryTools(DataCenter site, SimRandom random) {
  record Backup(SnapshotRef snapshot, byte[] content, long takenSecond) {
    static Backup of(Machine machine) {
      SnapshotRef newest = machine.snapshots().list().getLast();
      try (InputStream in = machine.snapshots().open(newest)) {
        return new Backup(newest, in.readAllBytes(), wallSecond(machine));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private static long wallSecond(Machine machine) {
    return machine.clock().now().wallNanos() / DataCenter.SECOND;
  }

  /** Runs {@code recover --lost-disk} with a clock that is off by the given time. */
  void recoverLostDisk(Machine machine, long clockErrorSeconds) throws Backend.CannotRecover {
    ConfigFile file = machine.file();
    BackendSwitchStatus peer = new MachineProbe(site, machine, file).latestSwitch();
    Backend backend = site.backend(peer == null ? file.backend() : peer.backend());
    new LostDiskRecovery(machine.name(), file.names(), backend, peer)
        .execute(
            machine.disk().members(),
            machine.disk().backend(),
            writer -> writer.accept(machine.openLog()),
            wallSecond(machine) + clockErrorSeconds);
    machine.setStoredBackend(backend.name());
  }

  /** Runs {@code recover --force-members}. */
  void forceMembers(Machine survivor, BackendSpec backend) throws Backend.CannotRecover {
    Membership members =
        Membership.read(survivor.disk().members(), survivor.name(), survivor.file().names(), 0);
    ForcedRecovery.plan(
            site.backend(backend),
            survivor.name(),
            members,
            survivor.openLog(),
            survivor.snapshots(),
            wallSecond(survivor),
            seal -> !site.usesObjectStore(seal.successor()))
        .execute(random.nextLong() | 1);
  }

  /** Runs {@code admin restore} for empty machines that have the same configuration file. */
  void restore(Backup backup, List<Machine> machines) throws IOException, Backend.CannotRecover {
    ConfigFile file = machines.getFirst().file();
    SnapshotRef old = backup.snapshot();
    long second = wallSecond(machines.getFirst());
    long floor =
        RecoveryStartPosition.floor(second, backup.takenSecond(), old.epoch(), old.lastIndex());
    var restored = new RestoredGroupState(DataCenter.GROUP, second, floor);
    SnapshotRef draft =
        restored.draft(new SnapshotInput(new ByteArrayInputStream(backup.content())).header());
    SnapshotStore.Content state =
        out -> restored.copy(new ByteArrayInputStream(backup.content()), out);
    RemoteLogManager log = site.remoteLog(file.backend());
    if (log != null) {
      log.create(
          new UUID(random.nextLong(), random.nextLong()),
          floor,
          file.names(),
          new SimSnapshotStore(new SimDisk(), new CrashSwitch()).save(draft, state),
          state);
      return;
    }
    byte[] hardState = site.backend(file.backend()).afterRestore(draft.base(), floor);
    for (Machine machine : machines) {
      RestoredGroupState.writeLog(
          machine.openLog(), machine.snapshots().save(draft, state), hardState);
      restored.writeMembers(machine.disk().members(), machine.name(), file.names(), old.sha256());
      machine.setStoredBackend(file.backend().name());
    }
  }
}
