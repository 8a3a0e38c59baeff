// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import io.quorate.api.cbor.Layout;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.snapshot.SnapshotMismatchException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a state machine that would misread the log or a snapshot, because it has another name or
 * its records have changed incompatibly. Confined to the thread of its {@link Applier}.
 */
public final class MachineGuard {
  final HeldRecords held;

  private final StateMachine machine;
  private final MachineDescription own;
  private @Nullable MachineDescription logged;
  private boolean ownIsLogged;

  MachineGuard(StateMachine machine) {
    this.machine = machine;
    this.own = MachineDescription.of(machine);
    this.held = new HeldRecords(machine, own.layouts());
  }

  /** Returns the description of this replica's code. Thread-safe. */
  public MachineDescription own() {
    return own;
  }

  /** Returns true if the latest applied description is that of this replica's code. */
  public boolean isOwnLogged() {
    return ownIsLogged;
  }

  /** Applies a logged description, and halts the replica if its code does not match it. */
  void apply(byte[] payload, long index) {
    MachineDescription next = MachineDescription.decode(payload);
    // A leader with the wrong code can log its description before its replay makes it halt.
    if (logged != null && next.mismatchWith(logged) != null) {
      return;
    }
    String mismatch = own.mismatchWith(next);
    if (mismatch != null) {
      throw new FatalApplyException(
          "cannot apply the commands after " + index + ": " + mismatch, null);
    }
    setLogged(next);
  }

  private void setLogged(@Nullable MachineDescription description) {
    logged = description;
    ownIsLogged = own.equals(description);
  }

  /** Returns the section for a snapshot, whose writer adds to {@code written}. */
  MachineSection capture(SnapshotRecords written) {
    return new MachineSection(logged, held.list(), written.layouts());
  }

  /**
   * Takes over the section of a snapshot.
   *
   * @param read the records with which the state machine has decoded that snapshot
   */
  void restore(MachineSection section, SnapshotRecords read) throws SnapshotMismatchException {
    refuseIf(section.logged() == null ? null : own.mismatchWith(section.logged()));
    for (Layout reader : read.layouts()) {
      refuseIf(SnapshotRecords.conflict(storedFor(reader, section, read), reader));
    }
    refuseIf(RecordClasses.conflict(machine, section.held()));
    setLogged(section.logged());
    held.restore(section.held());
  }

  /** Returns the layouts whose bytes a reader may have got from a snapshot. */
  private List<Layout> storedFor(Layout reader, MachineSection section, SnapshotRecords read) {
    // A record that its own class has read only shares the reader's simple name.
    List<Layout> written =
        section.written().stream()
            .filter(stored -> stored.simpleName().equals(reader.simpleName()))
            .filter(stored -> stored.type().equals(reader.type()) || !read.hasClassOf(stored))
            .toList();
    // A state that holds encoded records copies them into its snapshot without a codec.
    return written.isEmpty() ? held.storedFor(reader, section.held()) : written;
  }

  private static void refuseIf(@Nullable String mismatch) throws SnapshotMismatchException {
    if (mismatch != null) {
      throw new SnapshotMismatchException(mismatch);
    }
  }
}
