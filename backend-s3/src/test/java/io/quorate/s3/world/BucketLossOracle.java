// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.world;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.check.Check;
import io.quorate.core.log.Entry;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.s3.layout.CorruptObjectException;
import io.quorate.s3.layout.LogObject;
import io.quorate.s3.layout.ObjectKeys;
import io.quorate.s3.layout.RootManifest;
import io.quorate.s3.layout.SnapshotLocation;
import io.quorate.sim.objectstore.BucketInvariant;
import io.quorate.sim.objectstore.Execution;
import io.quorate.sim.objectstore.SimBucket;
import io.quorate.sim.objectstore.SimRequest;
import io.quorate.sim.world.World;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Records the history of a bucket, and checks that no replica makes a loss worse. It shares no
 * logic with the replicas' audit.
 */
final class BucketLossOracle implements BucketInvariant {
  private static final GroupId NAME = GroupId.of("sim");
  static final ObjectKeys KEYS = new ObjectKeys("", NAME);

  /** Every request that changed the bucket, oldest first. */
  final List<Execution> changes = new ArrayList<>();

  private final Set<String> committedKeys = new HashSet<>();
  private final Map<NodeId, Long> commitSlots = new HashMap<>();
  private final Map<String, Long> commitSlotAtSend = new HashMap<>();
  private SortedMap<String, byte[]> objects = new TreeMap<>();
  private long lastCommitSlot;
  private long snapshotSlot;

  @Override
  public void attach(World world, SimBucket bucket) {
    objects = bucket.objects();
  }

  @Override
  public void onSent(SimRequest sent) {
    if (sent.request() instanceof ObjectRequest.Create && !isFenceMarker(sent.bytes())) {
      commitSlotAtSend.putIfAbsent(sent.key(), commitSlots.getOrDefault(sent.node(), 0L));
    }
  }

  @Override
  public void onCommitted(NodeId node, Entry entry) {
    commitSlots.put(node, entry.slot());
    committedKeys.add(KEYS.slot(entry.epoch(), entry.slot()));
    lastCommitSlot = Math.max(lastCommitSlot, entry.slot());
  }

  @Override
  public void onExecuted(Execution execution) {
    if (!execution.changed()) {
      return;
    }
    changes.add(execution);
    String key = execution.request().key();
    byte[] after = execution.after();
    if (key.equals(KEYS.root())) {
      Check.that(execution.before() != null || lastCommitSlot == 0, key + " was created again");
      snapshotSlot = Math.max(snapshotSlot, snapshotSlotOf(Objects.requireNonNull(root())));
    } else if (KEYS.parse(key) instanceof ObjectKeys.ParsedKey.SlotKey slot
        && slot.slot() > snapshotSlot
        && committedKeys.contains(key)) {
      Check.that(
          after != null && !isFenceMarker(after),
          "committed entry " + key + " was fenced or deleted");
    }
  }

  /** Returns true if writes are lost, but the bucket looks as if they had never been committed. */
  boolean hidesLoss() {
    RootManifest root = root();
    if (root == null) {
      return objects.keySet().stream().allMatch(key -> KEYS.parse(key) == null);
    }
    long end = Math.max(root.openSegment().start(), snapshotSlotOf(root) + 1);
    while (hasEntry(KEYS.slot(root.epoch(), end))) {
      end++;
    }
    for (String key : objects.keySet()) {
      if (KEYS.parse(key) instanceof ObjectKeys.ParsedKey.SlotKey slot
          && (slot.epoch() > root.epoch()
              || (hasEntry(key) && commitSlotAtSend.getOrDefault(key, 0L) >= end))) {
        return false;
      }
    }
    return end <= lastCommitSlot;
  }

  private boolean hasEntry(String key) {
    byte[] object = objects.get(key);
    return object != null && !isFenceMarker(object);
  }

  private static boolean isFenceMarker(byte[] object) {
    return object.length == LogObject.FenceMarker.BYTES;
  }

  private static long snapshotSlotOf(RootManifest root) {
    SnapshotLocation snapshot = root.snapshot();
    return snapshot == null ? 0 : snapshot.slot();
  }

  private @Nullable RootManifest root() {
    byte[] object = objects.get(KEYS.root());
    try {
      return object == null ? null : RootManifest.decode(KEYS.root(), NAME, object);
    } catch (CorruptObjectException e) {
      return null;
    }
  }

  @Override
  public String describe(String key, byte[] bytes) {
    return bytes.length + " bytes";
  }
}
