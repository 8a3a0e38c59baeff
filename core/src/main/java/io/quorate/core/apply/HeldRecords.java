// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import io.quorate.api.cbor.Layout;
import io.quorate.api.cbor.LayoutObserver;
import io.quorate.api.cbor.Layouts;
import io.quorate.api.statemachine.StateMachine;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the records that commands encode or decode. Their bytes may outlive the command in a
 * {@code RocksState}, a timer or an effect, which a snapshot copies without a codec. A layout may
 * change incompatibly only when a later version writes it in {@code upgrade}, or under a new
 * snapshot version. Confined to the thread of its {@link Applier}.
 */
final class HeldRecords extends LayoutObserver {
  /** A layout, with the active version and the snapshot version when it was last used. */
  record Held(int version, int snapshotVersion, Layout layout) {}

  private final StateMachine machine;
  private final Layouts logged;
  private final Map<String, Held> byType = new TreeMap<>();

  // The layouts that need no further check in this version, for commands and for queries.
  private final Map<String, Layout> recorded = new TreeMap<>();
  private final Map<String, Layout> readable = new TreeMap<>();

  private int version;
  private boolean inQuery;
  private boolean inUpgrade;
  private @Nullable String conflict;

  /**
   * Creates an empty instance.
   *
   * @param logged the layouts that need no tracking, because the log has them
   */
  HeldRecords(StateMachine machine, Layouts logged) {
    this.machine = machine;
    this.logged = logged;
  }

  /** Observes a command. Returns the argument for {@link #exitCommand}. */
  @Nullable LayoutObserver enterCommand(int activeVersion) {
    // An upgrade may have raised the snapshot version after it used a record.
    if (activeVersion != version || inUpgrade) {
      version = activeVersion;
      recorded.clear();
    }
    inQuery = false;
    inUpgrade = false;
    conflict = null;
    return enter();
  }

  /** Like {@link #enterCommand}, for the migration to a new version. */
  @Nullable LayoutObserver enterUpgrade(int newVersion) {
    LayoutObserver previous = enterCommand(newVersion);
    inUpgrade = true;
    return previous;
  }

  /**
   * Halts the replica if the command met a conflict, even if the state machine caught the error.
   */
  void exitCommand(@Nullable LayoutObserver previous, long index) {
    exit(previous);
    if (conflict != null) {
      throw new FatalApplyException("cannot apply command " + index + ": " + conflict, null);
    }
  }

  /** Observes a query, which fails on a conflict. Returns the argument for {@link #exit}. */
  @Nullable LayoutObserver enterQuery() {
    inQuery = true;
    return enter();
  }

  /** Returns an observer like {@link #enterQuery}, for a query that runs on another thread. */
  LayoutObserver copyForQuery() {
    HeldRecords copy = new HeldRecords(machine, logged);
    copy.byType.putAll(byType);
    copy.inQuery = true;
    return copy;
  }

  @Override
  protected void onEncode(Layout layout) {
    if (inQuery || isChecked(layout, recorded)) {
      return;
    }
    Held old = byType.get(layout.type());
    if (old != null && !isMigrating(old)) {
      refuseIf(SnapshotRecords.conflict(List.of(old.layout), layout));
    }
    remember(layout);
  }

  private boolean isMigrating(Held old) {
    return old.version < version && (inUpgrade || old.snapshotVersion != machine.snapshotVersion());
  }

  @Override
  protected void onDecode(Layout layout) {
    if (isChecked(layout, inQuery ? readable : recorded)) {
      return;
    }
    refuseIf(SnapshotRecords.conflict(storedFor(layout, list()), layout));
    if (inQuery) {
      readable.put(layout.type(), layout);
    } else {
      remember(layout);
    }
  }

  @SuppressWarnings("ReferenceEquality") // A codec has one layout, and this runs for each command.
  private boolean isChecked(Layout layout, Map<String, Layout> checked) {
    return layout == logged.commands()
        || layout == logged.results()
        || layout == logged.queries()
        || layout.equals(checked.get(layout.type()));
  }

  private void remember(Layout layout) {
    byType.put(layout.type(), new Held(version, machine.snapshotVersion(), layout));
    recorded.put(layout.type(), layout);
    readable.clear();
  }

  private void refuseIf(@Nullable String found) {
    if (found != null) {
      conflict = found;
      throw new Error(found); // The state machine is less likely to catch an Error.
    }
  }

  List<Held> list() {
    return List.copyOf(byType.values());
  }

  /**
   * Returns the layouts whose bytes a reader may get: that of its own class, or of one that has
   * moved. A class that still exists has not moved, and only shares the reader's simple name.
   */
  List<Layout> storedFor(Layout reader, List<Held> held) {
    return held.stream()
        .map(Held::layout)
        .filter(stored -> stored.simpleName().equals(reader.simpleName()))
        .filter(
            stored -> stored.type().equals(reader.type()) || !RecordClasses.exists(machine, stored))
        .toList();
  }

  void restore(List<Held> held) {
    byType.clear();
    recorded.clear();
    readable.clear();
    held.forEach(each -> byType.put(each.layout.type(), each));
  }
}
