// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import io.quorate.core.log.Entry;
import io.quorate.core.log.LogBase;
import io.quorate.core.log.SnapshotRef;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Prints the findings of {@link LogInspector}, one per line. */
public final class InspectionPrinter implements LogInspector.Visitor {
  private static final int HARD_STATE_BYTES_SHOWN = 64;

  private final PrintWriter out;

  /** Creates a printer that writes to {@code out}. The caller is responsible for flushing it. */
  public InspectionPrinter(PrintWriter out) {
    this.out = out;
  }

  @Override
  public void onIdentity(DirectoryIdentity identity) {
    out.printf(
        Locale.ROOT,
        "group %s, node %s, incarnation %s%s%n",
        identity.group(),
        identity.node(),
        identity.incarnation(),
        identity.backend() == null ? "" : ", backend " + identity.backend());
  }

  @Override
  public void onHardState(byte @Nullable [] hardState) {
    if (hardState == null) {
      out.println("hard state: none");
      return;
    }
    int shown = Math.min(hardState.length, HARD_STATE_BYTES_SHOWN);
    out.printf(
        Locale.ROOT,
        "hard state: %d bytes, %s%s%n",
        hardState.length,
        HexFormat.of().formatHex(hardState, 0, shown),
        shown < hardState.length ? "…" : "");
  }

  @Override
  public void onBase(LogBase base) {
    out.printf(
        Locale.ROOT, "base: slot %d, epoch %d, hash %s%n", base.slot(), base.epoch(), base.hash());
  }

  @Override
  public void onEntry(Entry entry, @Nullable String damage) {
    out.printf(
        Locale.ROOT,
        "slot %d epoch %d %s count %d bytes %d hash %s %s%n",
        entry.slot(),
        entry.epoch(),
        entry.kind(),
        entry.count(),
        entry.sizeBytes(),
        entry.hash(),
        damage == null ? "ok" : "DAMAGED: " + damage);
  }

  @Override
  public void onUnreadable(long firstSlot, long lastSlot, String damage) {
    out.printf(Locale.ROOT, "slots %d to %d DAMAGED: %s%n", firstSlot, lastSlot, damage);
  }

  @Override
  public void onMarker(long markerGroup, long markerSlot, long logGroup) {
    if (markerGroup < 0) {
      out.printf(
          Locale.ROOT, "sync marker: unreadable; the log ends at write group %d%n", logGroup);
    } else {
      out.printf(
          Locale.ROOT,
          "sync marker: write group %d, slot %d; the log ends at write group %d%n",
          markerGroup,
          markerSlot,
          logGroup);
    }
  }

  @Override
  public void onSnapshot(SnapshotRef snapshot, @Nullable String damage) {
    out.printf(
        Locale.ROOT,
        "snapshot %s slot %d epoch %d index %d bytes %d sha256 %s %s%n",
        snapshot.id(),
        snapshot.slot(),
        snapshot.epoch(),
        snapshot.lastIndex(),
        snapshot.sizeBytes(),
        HexFormat.of().formatHex(snapshot.sha256()),
        damage == null ? "ok" : "DAMAGED: " + damage);
  }

  @Override
  public void onUnreadableSnapshot(Path file, String damage) {
    out.printf(Locale.ROOT, "snapshot file %s DAMAGED: %s%n", file.getFileName(), damage);
  }
}
