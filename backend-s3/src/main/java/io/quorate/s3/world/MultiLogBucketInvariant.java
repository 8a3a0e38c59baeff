// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.world;

import io.quorate.api.NodeId;
import io.quorate.core.check.Check;
import io.quorate.core.log.Entry;
import io.quorate.s3.layout.ObjectKeys;
import io.quorate.s3.layout.RootManifest;
import io.quorate.s3.layout.SnapshotLocation;
import io.quorate.sim.objectstore.BucketInvariant;
import io.quorate.sim.objectstore.Execution;
import io.quorate.sim.objectstore.SimBucket;
import io.quorate.sim.objectstore.SimRequest;
import io.quorate.sim.world.World;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Checks a bucket in which backend switches create and retire logs. Each log is checked by its own
 * {@link S3BucketInvariant}.
 */
final class MultiLogBucketInvariant implements BucketInvariant {
  private final LongConsumer onRetire;
  private final Map<String, S3BucketInvariant> newestByPrefix = new TreeMap<>();
  private final TreeMap<Long, S3BucketInvariant> byFirstEpoch = new TreeMap<>();
  private final Set<UUID> created = new HashSet<>();
  private Consumer<S3BucketInvariant> attach = log -> {};

  MultiLogBucketInvariant(List<String> prefixes, LongConsumer onRetire) {
    this.onRetire = onRetire;
    prefixes.forEach(prefix -> newestByPrefix.put(prefix, new S3BucketInvariant(prefix)));
  }

  @Override
  public void attach(World world, SimBucket bucket) {
    attach = log -> log.attach(world, bucket);
    newestByPrefix.values().forEach(attach);
  }

  @Override
  public void onSent(SimRequest request) {
    if (!covers(request.key())) {
      return;
    }
    S3BucketInvariant log = invariantFor(request.key());
    log.onSent(request);
    if (request.mutates() && request.key().equals(log.keys().root())) {
      RootManifest root = log.decodeRoot(request.bytes());
      if (root.isRetired()) {
        onRetire.accept(root.epoch());
      }
    }
  }

  @Override
  public void onExecuted(Execution execution) {
    String key = execution.request().key();
    if (!covers(key)) {
      return;
    }
    S3BucketInvariant log = invariantFor(key);
    byte[] before = execution.before();
    byte[] after = execution.after();
    if (execution.changed() && after != null && key.equals(log.keys().root())) {
      RootManifest root = log.decodeRoot(after);
      if (root.isRetired()) {
        Check.that(
            before != null && log.decodeRoot(before).group().equals(root.group()),
            "the root manifest was overwritten with the tombstone of a different log: " + root);
        log.retire();
        return;
      }
      if (before == null || log.decodeRoot(before).isRetired()) {
        log = startLog(prefixOf(key), root);
      }
    }
    log.onExecuted(execution);
  }

  private S3BucketInvariant startLog(String prefix, RootManifest root) {
    Check.that(
        created.add(root.group()),
        "a log was recreated after a backend switch had retired it: " + root);
    Check.that(
        byFirstEpoch.ceilingKey(root.epoch()) == null,
        "a new log reuses the epochs of an earlier log: " + root);
    var log = new S3BucketInvariant(prefix);
    attach.accept(log);
    SnapshotLocation snapshot = root.snapshot();
    if (snapshot != null) {
      log.startFrom(snapshot);
    }
    newestByPrefix.put(prefix, log);
    byFirstEpoch.put(root.epoch(), log);
    return log;
  }

  @Override
  public void onCommitted(NodeId node, Entry entry) {
    invariantFor(entry.epoch()).onCommitted(node, entry);
  }

  @Override
  public void onDenied(NodeId node, Entry entry) {
    invariantFor(entry.epoch()).onDenied(node, entry);
  }

  @Override
  public String describe(String key, byte[] bytes) {
    return covers(key) ? invariantFor(key).describe(key, bytes) : bytes.length + " bytes";
  }

  private boolean covers(String key) {
    return newestByPrefix.containsKey(prefixOf(key));
  }

  private S3BucketInvariant invariantFor(String key) {
    S3BucketInvariant newest = Objects.requireNonNull(newestByPrefix.get(prefixOf(key)));
    return newest.keys().parse(key) instanceof ObjectKeys.ParsedKey.SlotKey slot
        ? invariantFor(slot.epoch())
        : newest;
  }

  private S3BucketInvariant invariantFor(long epoch) {
    return Objects.requireNonNull(byFirstEpoch.floorEntry(epoch)).getValue();
  }

  private static String prefixOf(String key) {
    return key.substring(0, key.indexOf('/'));
  }
}
