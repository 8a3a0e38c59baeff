// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.inspect;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.log.Entry;
import io.quorate.core.port.ObjectStore;
import io.quorate.core.recovery.LogRemains;
import io.quorate.s3.layout.CorruptObjectException;
import io.quorate.s3.layout.LogObject;
import io.quorate.s3.layout.ObjectKeys;
import io.quorate.s3.layout.ObjectKeys.ParsedKey;
import io.quorate.s3.layout.RootManifest;
import io.quorate.s3.layout.SnapshotLocation;
import io.quorate.s3.layout.SnapshotManifest;
import io.quorate.s3.protocol.log.HardState;
import io.quorate.s3.request.BlockingObjectStoreClient;
import io.quorate.s3.request.GroupObjects;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Finds the remains of a damaged log by listing its objects, because the root manifest may be
 * missing or outdated. An object counts as damaged only after a second read.
 */
public final class BucketScanner implements LogRemains.Reader {
  private final GroupObjects group;
  private final ObjectKeys keys;

  /** Creates a scanner that takes ownership of the store. */
  public BucketScanner(ObjectStore store, String prefix, GroupId name) {
    this.group = new GroupObjects(BlockingObjectStoreClient.forInspection(store), prefix, name);
    this.keys = group.keys();
  }

  @Override
  public Map<NodeId, String> members() throws IOException {
    return group.addresses(logId -> true);
  }

  @Override
  public void scan(LogRemains remains) throws IOException {
    List<String> names = new ArrayList<>(List.of(keys.root()));
    group.store().listKeys(keys.log()).stream()
        .filter(key -> keys.parse(key) != null)
        .forEach(names::add);
    for (String key : group.store().listKeys(keys.snapshots())) {
      if (keys.parse(key) instanceof ParsedKey.SnapshotKey snapshot) {
        remains.addWitness(key, snapshot.epoch(), snapshot.slot());
        if (key.endsWith("/manifest")) {
          names.add(key);
        }
      }
    }
    Set<Long> fencedEpochs = new HashSet<>();
    group.visit(
        names,
        (key, logId, object) -> {
          remains.addLogId(logId);
          switch (Objects.requireNonNull(keys.parse(key))) {
            case ParsedKey.RootKey root ->
                addRoot(RootManifest.decode(key, group.name(), object), remains);
            case ParsedKey.SnapshotKey at -> {
              var manifest = SnapshotManifest.decode(key, logId, at.epoch(), at.slot(), object);
              remains.addSnapshot(
                  "snapshot " + keys.snapshots() + manifest.location(at.nonce()).directoryName(),
                  () -> new SnapshotPartsInputStream(group, logId, manifest, at.nonce()));
            }
            case ParsedKey.SlotKey at -> {
              if (group.decodeSlot(key, logId, object) instanceof LogObject.Data data) {
                remains.addEntry(data.entry(), data.committedSlot());
              } else if (fencedEpochs.add(at.epoch())) {
                // A takeover writes several fence markers, and the first one ends the epoch.
                remains.addWitness(key, at.epoch(), at.slot() - 1);
              }
            }
          }
        },
        (key, problem) -> {
          remains.addProblem(problem);
          if (keys.parse(key) instanceof ParsedKey.SlotKey at
              && !fencedEpochs.contains(at.epoch())) {
            remains.addWitness(key, at.epoch(), at.slot());
          }
        });
  }

  private void addRoot(RootManifest root, LogRemains remains) throws IOException {
    if (root.isRetired()) {
      throw new IOException(
          root.describeRetirement(keys) + ". Configure the group's current backend and location");
    }
    root.history().forEach(ended -> remains.addEpoch(ended.epoch() + 1, ended.end()));
    SnapshotLocation snapshot = root.snapshot();
    remains.addWitness(
        keys.root(),
        root.epoch(),
        Math.max(root.openSegment().start() - 1, snapshot == null ? 0 : snapshot.slot()));
  }

  @Override
  public LogRemains.Commit commitOf(String name, byte[] hardState, long slot) {
    HardState seen = HardState.decode(hardState);
    return new LogRemains.Commit(name, seen.group(), seen.epoch(), slot);
  }

  @Override
  public void read(List<LogRemains.Link> links, Consumer<Entry> entries) throws IOException {
    group.visit(
        links.stream().map(link -> keys.slot(link.end().epoch(), link.end().slot())).toList(),
        (key, logId, object) -> {
          if (!(group.decodeSlot(key, logId, object) instanceof LogObject.Data data)) {
            throw new CorruptObjectException(key, "it is no longer an entry");
          }
          entries.accept(data.entry());
        },
        (key, problem) -> {
          throw new UncheckedIOException(
              new IOException(
                  problem
                      + ". The bucket has changed during the rebuild. Stop whatever changes it, and"
                      + " try again"));
        });
  }

  @Override
  public void close() {
    group.close();
  }
}
