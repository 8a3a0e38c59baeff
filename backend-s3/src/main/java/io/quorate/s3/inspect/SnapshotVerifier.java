// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.inspect;

import io.quorate.core.protocol.ObjectResult;
import io.quorate.core.snapshot.CorruptSnapshot;
import io.quorate.s3.inspect.InspectionReport.ReportBuilder;
import io.quorate.s3.layout.CorruptObjectException;
import io.quorate.s3.layout.ObjectKeys;
import io.quorate.s3.layout.RootManifest;
import io.quorate.s3.layout.SnapshotLocation;
import io.quorate.s3.layout.SnapshotManifest;
import io.quorate.s3.request.BlockingObjectStoreClient;
import java.io.IOException;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the full content of the snapshots referenced by the root manifest, and counts
 * unreferenced snapshot objects.
 */
final class SnapshotVerifier {
  private final RootManifest root;
  private final ObjectKeys keys;
  private final BlockingObjectStoreClient reader;
  private final ReportBuilder findings;

  SnapshotVerifier(
      RootManifest root,
      ObjectKeys keys,
      BlockingObjectStoreClient reader,
      ReportBuilder findings) {
    this.root = root;
    this.keys = keys;
    this.reader = reader;
    this.findings = findings;
  }

  void check() throws IOException {
    check("snapshot", root.snapshot());
    check("snapshot before", root.previousSnapshot());
    long unreferenced = 0;
    for (ObjectResult.Item item : reader.list(keys.snapshots())) {
      boolean referenced =
          keys.parse(item.key()) instanceof ObjectKeys.ParsedKey.SnapshotKey snapshotKey
              && (snapshotKey.belongsTo(root.snapshot())
                  || snapshotKey.belongsTo(root.previousSnapshot()));
      unreferenced += referenced ? 0 : 1;
    }
    findings.note(unreferenced, "unreferenced snapshot objects (uploads in progress or abandoned)");
  }

  private void check(String name, @Nullable SnapshotLocation location) throws IOException {
    if (location == null) {
      findings.fact(name, "none");
      return;
    }
    String verdict = "complete";
    try {
      verify(location);
    } catch (CorruptObjectException | CorruptSnapshot e) {
      findings.damage(String.valueOf(e.getMessage()));
      verdict = "damaged";
    }
    findings.fact(
        name,
        "to slot %s, epoch %s, %s bytes, %s"
            .formatted(location.slot(), location.epoch(), location.sizeBytes(), verdict));
  }

  private void verify(SnapshotLocation location) throws IOException, CorruptObjectException {
    String key = keys.manifest(location);
    SnapshotManifest manifest =
        SnapshotManifest.decode(
            key, root.group(), location, SnapshotPartsInputStream.readRequired(reader, key));
    try (var parts =
        new SnapshotPartsInputStream(reader, keys, root.group(), manifest, location.nonce())) {
      var _ = parts.transferTo(OutputStream.nullOutputStream());
    }
  }
}
