// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.scenario;

import io.quorate.api.GroupId;
import io.quorate.api.ReadConsistency;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.s3.S3Config;
import io.quorate.s3.layout.CorruptObjectException;
import io.quorate.s3.layout.LogObject;
import io.quorate.s3.layout.ObjectKeys;
import io.quorate.s3.layout.ObjectKeys.ParsedKey;
import io.quorate.s3.layout.RootManifest;
import io.quorate.s3.world.S3BucketInvariant;
import io.quorate.s3.world.S3SimBackends;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.objectstore.Hold;
import io.quorate.sim.objectstore.SimBucket;
import io.quorate.sim.objectstore.SimRequest;
import io.quorate.sim.objectstore.StoreOptions;
import io.quorate.sim.scenario.Scenario;
import io.quorate.sim.workload.KvClient.Pending;
import java.time.Duration;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Starts a simulated group for a scenario test, decodes its bucket and matches its requests. */
abstract class S3ScenarioTestBase {
  static final Duration TIMEOUT = Duration.ofSeconds(20);

  Scenario s;
  private S3BucketInvariant invariant;

  /** Returns a configuration with short timeouts and no automatic snapshots or hedging. */
  static S3Config config() {
    return S3Config.defaults()
        .with(
            new S3Config.Timing(
                Duration.ofMillis(50),
                Duration.ofMillis(300),
                Duration.ofMillis(100),
                Duration.ofMillis(200),
                Duration.ofSeconds(5),
                Duration.ofSeconds(1)))
        .with(
            new S3Config.Append(
                4, 1 << 20, 1 << 16, 1_000, Duration.ZERO, Duration.ofMillis(100), 0, 10))
        .with(
            new S3Config.Requests(
                Duration.ofMillis(200),
                Duration.ofMillis(400),
                Duration.ofMillis(20),
                Duration.ofMillis(100),
                false,
                4,
                1 << 20,
                Duration.ofMillis(20),
                Duration.ofMillis(100)))
        .with(new S3Config.Snapshots(1_000_000, 2_000, 2, Duration.ofHours(1)));
  }

  static S3Config configWithLease(Duration lease) {
    return config().with(new S3Config.Reads(lease, 0.01, S3Config.ReadBarrier.COMMITTED));
  }

  /** Starts a group, and returns its leader once all replicas have applied two writes. */
  SimNode start(int nodes) {
    return start(nodes, config());
  }

  SimNode start(int nodes, S3Config config) {
    return start(nodes, config, StoreOptions.CALM);
  }

  SimNode start(int nodes, S3Config config, StoreOptions store) {
    invariant = new S3BucketInvariant(config.prefix());
    s =
        Scenario.of(S3SimBackends.with(config, invariant))
            .nodes(nodes)
            .seed(7)
            .store(store)
            .start();
    s.await(s.client(1).put(1, 10));
    s.await(s.client(2).put(2, 10));
    s.untilEqual();
    return s.leader();
  }

  SimBucket bucket() {
    return s.bucket();
  }

  ObjectKeys keys() {
    return invariant.keys();
  }

  RootManifest root() {
    return Objects.requireNonNull(invariant.root());
  }

  /** Returns the slot after the last committed entry. */
  long nextSlot() {
    return invariant.lastSlot() + 1;
  }

  /** Returns the slot at which an epoch was fenced. */
  long endOf(long epoch) {
    return Objects.requireNonNull(root().endOf(epoch), "epoch " + epoch + " has no end").end();
  }

  /** Returns the object in a slot, or null if there is none. */
  @Nullable LogObject objectAt(long epoch, long slot) {
    byte[] bytes = bucket().get(keys().slot(epoch, slot));
    return bytes == null ? null : decode(keys().slot(epoch, slot), bytes);
  }

  boolean isData(long epoch, long slot) {
    return objectAt(epoch, slot) instanceof LogObject.Data;
  }

  boolean isFenceMarker(long epoch, long slot) {
    return objectAt(epoch, slot) instanceof LogObject.FenceMarker;
  }

  private LogObject decode(String key, byte[] bytes) {
    if (!(keys().parse(key) instanceof ParsedKey.SlotKey slot)) {
      throw new IllegalArgumentException(key);
    }
    UUID group = root().group();
    try {
      return LogObject.decode(key, group, slot.epoch(), slot.slot(), bytes);
    } catch (CorruptObjectException e) {
      throw new IllegalStateException(e);
    }
  }

  // Request matchers.

  static Predicate<SimRequest> sentBy(SimNode node) {
    return request -> request.node().equals(node.id());
  }

  Predicate<SimRequest> data() {
    return request ->
        request.request() instanceof ObjectRequest.Create create
            && keys().parse(create.key()) instanceof ParsedKey.SlotKey
            && decode(create.key(), create.bytes()) instanceof LogObject.Data;
  }

  Predicate<SimRequest> fenceMarker() {
    return request ->
        request.request() instanceof ObjectRequest.Create create
            && keys().parse(create.key()) instanceof ParsedKey.SlotKey
            && decode(create.key(), create.bytes()) instanceof LogObject.FenceMarker;
  }

  Predicate<SimRequest> slot(long slot) {
    return request ->
        keys().parse(request.key()) instanceof ParsedKey.SlotKey named && named.slot() == slot;
  }

  Predicate<SimRequest> deletesSlot() {
    return request ->
        request.request() instanceof ObjectRequest.Delete
            && keys().parse(request.key()) instanceof ParsedKey.SlotKey;
  }

  /** Matches requests that update the root manifest to start a new epoch. */
  Predicate<SimRequest> takeoverUpdate() {
    return request ->
        request.request() instanceof ObjectRequest.Replace replace
            && decodeRoot(replace).epoch() > root().epoch();
  }

  /** Matches requests that update the root manifest to publish a snapshot. */
  Predicate<SimRequest> snapshotUpdate() {
    return request ->
        request.request() instanceof ObjectRequest.Replace replace
            && !Objects.equals(decodeRoot(replace).snapshot(), root().snapshot());
  }

  private RootManifest decodeRoot(ObjectRequest.Replace replace) {
    try {
      return RootManifest.decode(replace.key(), GroupId.of("sim"), replace.bytes());
    } catch (CorruptObjectException e) {
      throw new IllegalStateException(e);
    }
  }

  // Common scenario steps.

  /** Writes 11 to key 1 as client 1, and waits until {@code hold} has caught the request. */
  Pending writeUntilHeld(Hold hold) {
    Pending write = s.client(1).put(1, 11);
    s.until(hold::holds, TIMEOUT, "the write is in flight");
    return write;
  }

  /** Reads a key, and waits for its value. */
  long read(int client, int key, ReadConsistency consistency) {
    Pending read = s.client(client).get(key, consistency);
    s.await(read);
    return read.value();
  }

  /** Waits until another replica leads a later epoch and can serve requests. */
  SimNode awaitNewLeader(SimNode old) {
    return s.untilAnotherLeads(TIMEOUT, old);
  }

  /** Triggers a snapshot on the leader and waits until it is published. */
  void publishSnapshot() {
    long version = snapshotSlot();
    triggerSnapshot();
    s.until(() -> snapshotSlot() > version, TIMEOUT, "a snapshot is published");
  }

  /** Triggers a snapshot on the leader without waiting. */
  void triggerSnapshot() {
    SimNode leader = s.leader();
    leader.order(new AdminCommand.TakeSnapshot());
  }

  long snapshotSlot() {
    var location = root().snapshot();
    return location == null ? 0 : location.slot();
  }

  /** Writes entries and publishes snapshots until the given slot is truncated and deleted. */
  void truncateAbove(long epoch, long slot, int client) {
    for (int round = 0; root().truncateSlot() <= slot; round++) {
      s.puts(client, 4, 10);
      publishSnapshot();
      if (round > 50) {
        throw new AssertionError("the watermark is stuck at " + root().truncateSlot());
      }
    }
    s.until(() -> !isData(epoch, slot), TIMEOUT, "slot " + slot + " is deleted");
  }

  /**
   * Requests a leadership transfer. If {@code target} is null, the leader chooses its successor.
   */
  void transfer(@Nullable SimNode target) {
    SimNode leader = s.leader();
    AdminCommand command = new AdminCommand.TransferLeadership(target == null ? null : target.id());
    leader.order(command);
  }
}
