// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import io.quorate.api.cbor.Layout;
import io.quorate.api.cbor.LayoutObserver;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Collects the layouts that a state machine uses to write or restore one snapshot. */
final class SnapshotRecords extends LayoutObserver {
  private final boolean writing;
  private final List<Layout> layouts = new ArrayList<>();

  private SnapshotRecords(boolean writing) {
    this.writing = writing;
  }

  static SnapshotRecords forWriting() {
    return new SnapshotRecords(true);
  }

  static SnapshotRecords forRestoring() {
    return new SnapshotRecords(false);
  }

  List<Layout> layouts() {
    return layouts;
  }

  boolean hasClassOf(Layout other) {
    return layouts.stream().anyMatch(layout -> layout.type().equals(other.type()));
  }

  @Override
  protected void onEncode(Layout layout) {
    if (writing) {
      add(layout);
    }
  }

  @Override
  protected void onDecode(Layout layout) {
    if (!writing) {
      add(layout);
    }
  }

  private void add(Layout layout) {
    if (!layouts.contains(layout)) {
      layouts.add(layout);
    }
  }

  @Override
  protected boolean writesSnapshot() {
    return writing;
  }

  @Override
  protected boolean restoresSnapshot() {
    return !writing;
  }

  /**
   * Describes why a reader would misread the stored record of the same class, or returns null. If
   * there is none, the class may have moved, so those with the same simple name are compared.
   */
  static @Nullable String conflict(List<Layout> stored, Layout reader) {
    boolean known = stored.stream().anyMatch(layout -> layout.type().equals(reader.type()));
    String conflict = null;
    for (Layout layout : stored) {
      if (known
          ? layout.type().equals(reader.type())
          : layout.simpleName().equals(reader.simpleName())) {
        conflict = layout.conflictWith("the stored state", reader, "this code");
        if (conflict == null) {
          return null;
        }
      }
    }
    return conflict == null
        ? null
        : conflict
            + ". "
            + MachineDescription.FIX
            + ". Or migrate the state in a new version() and snapshotVersion(), and read the old"
            + " one with a copy of the old record";
  }
}
