// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.inspect;

import io.quorate.api.GroupId;
import io.quorate.core.log.Entry;
import io.quorate.core.port.ObjectStore;
import io.quorate.s3.inspect.InspectionReport.ReportBuilder;
import io.quorate.s3.layout.CorruptObjectException;
import io.quorate.s3.layout.EpochSlotRange;
import io.quorate.s3.layout.ObjectKeys;
import io.quorate.s3.layout.RootManifest;
import io.quorate.s3.request.BlockingObjectStoreClient;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Describes and verifies a group's objects in a store. It blocks while it reads both retained
 * snapshots and the log from the truncation watermark onward, at a cost of one GET per object.
 *
 * <p>Inspection is read-only and may run while replicas are running. If it finds corruption and the
 * root manifest has changed in the meantime, the inspection is repeated, up to three attempts in
 * total.
 */
public final class BucketInspector {
  private static final int ATTEMPTS_MAX = 3;

  private final BlockingObjectStoreClient reader;
  private final ObjectKeys keys;
  private final GroupId group;

  private BucketInspector(BlockingObjectStoreClient reader, ObjectKeys keys, GroupId group) {
    this.reader = reader;
    this.keys = keys;
    this.group = group;
  }

  /**
   * Inspects a group.
   *
   * @param prefix the configured key prefix
   * @param nowNanos the current Unix time, used to count the objects written in the last hour
   * @throws IOException if the store does not respond, in which case nothing is verified
   */
  public static InspectionReport inspect(
      ObjectStore store, String prefix, GroupId group, long nowNanos) throws IOException {
    ObjectKeys keys = new ObjectKeys(prefix, group);
    BucketInspector inspector =
        new BucketInspector(BlockingObjectStoreClient.forInspection(store), keys, group);
    InspectionReport report = inspector.inspectOnce(nowNanos);
    for (int round = 1; round < ATTEMPTS_MAX && inspector.isOutdated(report); round++) {
      report = inspector.inspectOnce(nowNanos);
    }
    return report;
  }

  /**
   * Passes the undamaged entries of the log to {@code entries}, in order. If the group is running,
   * objects that it deletes during the scan are reported as missing.
   *
   * @return descriptions of the damage found
   * @throws IOException if the store does not respond
   */
  public static List<String> readLog(
      ObjectStore store, String prefix, GroupId group, Consumer<Entry> entries) throws IOException {
    ObjectKeys keys = new ObjectKeys(prefix, group);
    BucketInspector inspector =
        new BucketInspector(BlockingObjectStoreClient.forInspection(store), keys, group);
    ReportBuilder findings = new ReportBuilder();
    try {
      RootManifest root = inspector.readRoot();
      if (root == null) {
        inspector.reportMissingRoot(findings);
      } else if (root.isRetired()) {
        throw new IOException(root.describeRetirement(keys));
      } else {
        new BucketLogVerifier(root, keys, inspector.reader, findings, 0, entries).verify();
      }
    } catch (CorruptObjectException e) {
      findings.damage(String.valueOf(e.getMessage()));
    }
    return findings.build(0).damage();
  }

  /**
   * Returns true if the report lists corruption and the root manifest has changed since the
   * inspection began. The findings may then be false positives caused by a concurrent log
   * truncation.
   */
  private boolean isOutdated(InspectionReport report) throws IOException {
    if (report.damage().isEmpty() || report.rootVersion() == 0) {
      return false;
    }
    try {
      RootManifest current = readRoot();
      return current == null || current.version() != report.rootVersion();
    } catch (CorruptObjectException e) {
      return true;
    }
  }

  private @Nullable RootManifest readRoot() throws IOException, CorruptObjectException {
    byte[] object = reader.get(keys.root());
    return object == null ? null : RootManifest.decode(keys.root(), group, object);
  }

  private InspectionReport inspectOnce(long nowNanos) throws IOException {
    ReportBuilder findings = new ReportBuilder();
    RootManifest root;
    try {
      root = readRoot();
    } catch (CorruptObjectException e) {
      findings.damage(String.valueOf(e.getMessage()));
      return findings.build(0);
    }
    if (root == null) {
      reportMissingRoot(findings);
      return findings.build(0);
    }
    if (root.isRetired()) {
      describeTombstone(root, findings);
      return findings.build(root.version());
    }
    describe(root, findings);
    new BucketLogVerifier(root, keys, reader, findings, nowNanos, entry -> {}).verify();
    new SnapshotVerifier(root, keys, reader, findings).check();
    return findings.build(root.version());
  }

  private void reportMissingRoot(ReportBuilder findings) throws IOException {
    findings.fact("root", "none");
    int others = reader.list(keys.log()).size() + reader.list(keys.snapshots()).size();
    if (others > 0) {
      findings.damage(
          "object %s is missing, but the group has %s other objects"
              .formatted(keys.root(), others));
    } else {
      findings.note("no objects under " + keys.prefix() + ": the group has not been created");
    }
  }

  private void describe(RootManifest root, ReportBuilder findings) {
    findings.fact("root", keys.root());
    findings.fact("group", root.name() + " " + root.group());
    findings.fact("version", root.version());
    findings.fact("epoch", root.epoch());
    findings.fact("leader", root.leader().node() + " " + root.leader().runId());
    for (EpochSlotRange segment : root.segments()) {
      String to = segment.isOpen() ? "open" : "to slot " + (segment.end() - 1);
      findings.fact(
          "segment", "epoch " + segment.epoch() + " from slot " + segment.start() + ", " + to);
    }
    findings.fact("watermark", "slot " + root.truncateSlot());
  }

  private void describeTombstone(RootManifest root, ReportBuilder findings) {
    findings.fact("root", keys.root());
    findings.fact("group", root.name() + " " + root.group());
    if (root.isDestroyed()) {
      findings.fact("state", "destroyed");
      findings.note("the remaining objects contain no data. They keep stale replicas from writing");
      return;
    }
    findings.fact("state", "retired");
    findings.fact("successor", root.leader().node());
    findings.note(
        root.describeRetirement(keys)
            + ". The root manifest and fence markers are retained to prevent stale replicas from"
            + " writing. The group can still switch back to this location. "
            + keys.reuseInstructions());
  }
}
