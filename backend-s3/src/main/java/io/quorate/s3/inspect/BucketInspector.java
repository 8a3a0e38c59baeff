// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.inspect;

import io.quorate.api.GroupId;
import io.quorate.core.log.Entry;
import io.quorate.core.port.ObjectStore;
import io.quorate.core.snapshot.CorruptSnapshot;
import io.quorate.node.plugin.SharedLog.Inspection;
import io.quorate.s3.layout.CorruptObjectException;
import io.quorate.s3.layout.EpochSlotRange;
import io.quorate.s3.layout.ObjectKeys;
import io.quorate.s3.layout.RootManifest;
import io.quorate.s3.layout.SnapshotLocation;
import io.quorate.s3.layout.SnapshotManifest;
import io.quorate.s3.request.BlockingObjectStoreClient;
import io.quorate.s3.request.GroupObjects;
import io.quorate.s3.request.GroupObjects.StoredRoot;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.UUID;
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

  private final GroupObjects group;
  private final ObjectKeys keys;
  private final Findings findings = new Findings();

  private BucketInspector(ObjectStore store, String prefix, GroupId name) {
    this.group = new GroupObjects(BlockingObjectStoreClient.forInspection(store), prefix, name);
    this.keys = group.keys();
  }

  /**
   * Inspects a group.
   *
   * @param prefix the configured key prefix
   * @param nowNanos the current Unix time, used to count the objects written in the last hour
   * @throws IOException if the store does not respond, in which case nothing is verified
   */
  public static Inspection inspect(ObjectStore store, String prefix, GroupId group, long nowNanos)
      throws IOException {
    for (int attempt = 1; ; attempt++) {
      var inspector = new BucketInspector(store, prefix, group);
      RootManifest root = inspector.readRoot();
      if (root != null) {
        inspector.inspect(root, nowNanos);
      }
      Inspection result = inspector.findings.toInspection();
      // Damage may be a false positive that is caused by a concurrent log truncation.
      if (root == null
          || result.damage().isEmpty()
          || attempt == ATTEMPTS_MAX
          || !inspector.hasChanged(root)) {
        return result;
      }
    }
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
    var inspector = new BucketInspector(store, prefix, group);
    RootManifest root = inspector.readRoot();
    if (root != null) {
      if (root.isRetired()) {
        throw new IOException(root.describeRetirement(inspector.keys));
      }
      new BucketLogVerifier(inspector.group, root, inspector.findings, 0, entries).verify();
    }
    return inspector.findings.toInspection().damage();
  }

  private boolean hasChanged(RootManifest root) throws IOException {
    try {
      StoredRoot current = group.readRoot(keys.root());
      return current == null || current.manifest().version() != root.version();
    } catch (CorruptObjectException e) {
      return true;
    }
  }

  /** Returns the root manifest, or records why there is no valid one and returns null. */
  private @Nullable RootManifest readRoot() throws IOException {
    try {
      StoredRoot root = group.readRoot(keys.root());
      if (root != null) {
        return root.manifest();
      }
      reportMissingRoot();
    } catch (CorruptObjectException e) {
      findings.damage(String.valueOf(e.getMessage()));
    }
    return null;
  }

  private void reportMissingRoot() throws IOException {
    findings.fact("root", "none");
    int others =
        group.store().list(keys.log()).size() + group.store().list(keys.snapshots()).size();
    if (others > 0) {
      findings.damage(
          "object %s is missing, but the group has %s other objects"
              .formatted(keys.root(), others));
    } else {
      findings.note("no objects under " + keys.prefix() + ": the group has not been created");
    }
  }

  private void inspect(RootManifest root, long nowNanos) throws IOException {
    findings.fact("root", keys.root());
    findings.fact("group", root.name() + " " + root.group());
    if (root.isRetired()) {
      describeTombstone(root);
      return;
    }
    describe(root);
    new BucketLogVerifier(group, root, findings, nowNanos, entry -> {}).verify();
    verifySnapshot("snapshot", root.group(), root.snapshot());
    verifySnapshot("snapshot before", root.group(), root.previousSnapshot());
    findings.note(
        group.store().listKeys(keys.snapshots()).stream()
            .filter(key -> !isReferenced(key, root))
            .count(),
        "unreferenced snapshot objects (uploads in progress or abandoned)");
  }

  private boolean isReferenced(String key, RootManifest root) {
    return keys.parse(key) instanceof ObjectKeys.ParsedKey.SnapshotKey snapshot
        && (snapshot.belongsTo(root.snapshot()) || snapshot.belongsTo(root.previousSnapshot()));
  }

  /** Verifies the full content of a snapshot. */
  private void verifySnapshot(String name, UUID logId, @Nullable SnapshotLocation location)
      throws IOException {
    if (location == null) {
      findings.fact(name, "none");
      return;
    }
    String verdict = "complete";
    try {
      String key = keys.manifest(location);
      byte[] object = SnapshotPartsInputStream.readRequired(group.store(), key);
      var manifest = SnapshotManifest.decode(key, logId, location, object);
      try (var parts = new SnapshotPartsInputStream(group, logId, manifest, location.nonce())) {
        var _ = parts.transferTo(OutputStream.nullOutputStream());
      }
    } catch (CorruptObjectException | CorruptSnapshot e) {
      findings.damage(String.valueOf(e.getMessage()));
      verdict = "damaged";
    }
    findings.fact(
        name,
        "to slot %s, epoch %s, %s bytes, %s"
            .formatted(location.slot(), location.epoch(), location.sizeBytes(), verdict));
  }

  private void describe(RootManifest root) {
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

  private void describeTombstone(RootManifest root) {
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
