// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.model;

import java.util.ArrayList;
import java.util.List;

/** An immutable model of the root object. Its version serves as its ETag. */
final class RootManifestModel {
  static final int OPEN = 0;

  /** The slot range of one epoch. It is unbounded if {@code end} is {@link #OPEN}. */
  record Segment(int epoch, int start, int end) {
    boolean contains(int slot) {
      return start <= slot && (end == OPEN || slot < end);
    }
  }

  final int version;
  final int epoch;
  final int snapshot;
  final int watermark;
  final List<Segment> segments;
  private final List<Integer> ends;
  private final long fingerprint;

  private RootManifestModel(
      int version,
      int epoch,
      int snapshot,
      int watermark,
      List<Segment> segments,
      List<Integer> ends) {
    this.version = version;
    this.epoch = epoch;
    this.snapshot = snapshot;
    this.watermark = watermark;
    this.segments = segments;
    this.ends = ends;
    StateFingerprint all =
        new StateFingerprint().add(version).add(epoch).add(snapshot).add(watermark);
    for (Segment segment : segments) {
      all.add(segment.epoch).add(segment.start).add(segment.end);
    }
    ends.forEach(all::add);
    this.fingerprint = all.value();
  }

  static RootManifestModel initial() {
    return new RootManifestModel(1, 1, 0, 1, List.of(new Segment(1, 1, OPEN)), List.of());
  }

  /** Returns a copy in which the current epoch ends and the next one starts at slot {@code end}. */
  RootManifestModel withNewLeader(int newVersion, int end) {
    List<Segment> chain = new ArrayList<>(segments.subList(0, segments.size() - 1));
    Segment ending = openSegment();
    if (end > ending.start) {
      chain.add(new Segment(ending.epoch, ending.start, end));
    }
    chain.add(new Segment(epoch + 1, end, OPEN));
    List<Integer> ended = new ArrayList<>(ends);
    ended.add(end);
    return new RootManifestModel(newVersion, epoch + 1, snapshot, watermark, chain, ended);
  }

  /**
   * Returns a copy that references a new snapshot. The slots that the snapshot covers may then be
   * deleted.
   */
  RootManifestModel withSnapshot(int newVersion, int slot) {
    List<Segment> chain = new ArrayList<>();
    for (Segment segment : segments) {
      if (segment.end == OPEN || segment.end > slot + 1) {
        chain.add(segment);
      }
    }
    return new RootManifestModel(newVersion, epoch, slot, slot + 1, chain, ends);
  }

  Segment openSegment() {
    return segments.get(segments.size() - 1);
  }

  /** Returns the epoch that owns the slot, or 0 if no segment contains it. */
  int epochOf(int slot) {
    for (int i = segments.size() - 1; i >= 0; i--) {
      if (segments.get(i).contains(slot)) {
        return segments.get(i).epoch;
      }
    }
    return 0;
  }

  /** Returns the recorded end slot of an earlier epoch. */
  int endOf(int earlier) {
    return ends.get(earlier - 1);
  }

  long fingerprint() {
    return fingerprint;
  }
}
