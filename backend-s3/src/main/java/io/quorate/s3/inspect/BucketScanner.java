// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.inspect;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.log.Entry;
import io.quorate.core.port.ObjectStore;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.core.recovery.LogRemains;
import io.quorate.core.snapshot.CorruptSnapshot;
import io.quorate.s3.layout.CorruptObjectException;
import io.quorate.s3.layout.LogObject;
import io.quorate.s3.layout.MemberRegistration;
import io.quorate.s3.layout.ObjectHeader;
import io.quorate.s3.layout.ObjectKeys;
import io.quorate.s3.layout.ObjectKeys.ParsedKey;
import io.quorate.s3.layout.RootManifest;
import io.quorate.s3.layout.SnapshotLocation;
import io.quorate.s3.layout.SnapshotManifest;
import io.quorate.s3.protocol.log.HardState;
import io.quorate.s3.request.BlockingObjectStoreClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the remains of a damaged log by listing its objects, because the root manifest may be
 * missing or outdated. An object counts as damaged only after a second read.
 */
public final class BucketScanner implements LogRemains.Reader {
  private static final int READ_BATCH_SIZE = 16;

  private final ObjectStore store;
  private final BlockingObjectStoreClient reader;
  private final ObjectKeys keys;
  private final GroupId group;

  private interface Visitor {
    void visit(String key, UUID logId, byte[] object) throws IOException, CorruptObjectException;
  }

  /** Creates a scanner that takes ownership of the store. */
  public BucketScanner(ObjectStore store, String prefix, GroupId group) {
    this.store = store;
    this.reader = BlockingObjectStoreClient.forInspection(store);
    this.keys = new ObjectKeys(prefix, group);
    this.group = group;
  }

  @Override
  public Map<NodeId, String> members() throws IOException {
    Map<NodeId, String> members = new TreeMap<>();
    visit(
        list(keys.nodes()),
        (key, logId, object) -> {
          NodeId node = keys.parseRegistrationKey(key);
          if (node != null) {
            members.put(node, MemberRegistration.decode(key, logId, node, object).address());
          }
        },
        (key, problem) -> {});
    return members;
  }

  @Override
  public void scan(LogRemains remains) throws IOException {
    List<String> names = new ArrayList<>(List.of(keys.root()));
    list(keys.log()).stream().filter(key -> keys.parse(key) != null).forEach(names::add);
    for (String key : list(keys.snapshots())) {
      if (keys.parse(key) instanceof ParsedKey.SnapshotKey snapshot) {
        remains.addWitness(key, snapshot.epoch(), snapshot.slot());
        if (key.endsWith("/manifest")) {
          names.add(key);
        }
      }
    }
    Set<Long> fencedEpochs = new HashSet<>();
    visit(
        names,
        (key, logId, object) -> {
          remains.addLogId(logId);
          switch (Objects.requireNonNull(keys.parse(key))) {
            case ParsedKey.RootKey root ->
                addRoot(RootManifest.decode(key, group, object), remains);
            case ParsedKey.SnapshotKey at -> {
              var manifest = SnapshotManifest.decode(key, logId, at.epoch(), at.slot(), object);
              remains.addSnapshot(
                  "snapshot " + keys.snapshots() + manifest.location(at.nonce()).directoryName(),
                  () -> new SnapshotPartsInputStream(reader, keys, logId, manifest, at.nonce()));
            }
            case ParsedKey.SlotKey at -> {
              if (LogObject.decode(key, logId, at.epoch(), at.slot(), object)
                  instanceof LogObject.Data data) {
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
    visit(
        links.stream().map(link -> keys.slot(link.end().epoch(), link.end().slot())).toList(),
        (key, logId, object) -> {
          if (!(keys.parse(key) instanceof ParsedKey.SlotKey at
              && LogObject.decode(key, logId, at.epoch(), at.slot(), object)
                  instanceof LogObject.Data data)) {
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

  private List<String> list(String prefix) throws IOException {
    return reader.list(prefix).stream().map(ObjectResult.Item::key).sorted().toList();
  }

  private void visit(List<String> names, Visitor visitor, BiConsumer<String, String> onDamage)
      throws IOException {
    for (int from = 0; from < names.size(); from += READ_BATCH_SIZE) {
      List<String> batch = names.subList(from, Math.min(names.size(), from + READ_BATCH_SIZE));
      List<byte @Nullable []> objects = reader.getAll(batch);
      for (int i = 0; i < batch.size(); i++) {
        String key = batch.get(i);
        if (tryVisit(key, objects.get(i), visitor) != null) {
          String problem = tryVisit(key, reader.get(key), visitor);
          if (problem != null) {
            onDamage.accept(key, problem);
          }
        }
      }
    }
  }

  /** Returns why the object cannot be used, or null if it was visited. */
  private static @Nullable String tryVisit(String key, byte @Nullable [] object, Visitor visitor)
      throws IOException {
    if (object == null) {
      return "object " + key + " is missing";
    }
    try {
      visitor.visit(key, ObjectHeader.decode(key, object).group(), object);
      return null;
    } catch (CorruptObjectException | CorruptSnapshot e) {
      return String.valueOf(e.getMessage());
    }
  }

  @Override
  public void close() {
    store.close();
  }
}
