// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.scenario;

import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.s3.S3Config;
import io.quorate.s3.guice.TestConfig;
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
import io.quorate.sim.scenario.Scenario;
import io.quorate.sim.workload.KvClient.Pending;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Starts a simulated group for a scenario test, decodes its bucket and matches its requests. */
abstract class S3ScenarioTestBase {
  static final Duration TIMEOUT = Duration.ofSeconds(20);

  Scenario s;
  private S3BucketInvariant invariant;

  /** Returns a configuration with short timeouts and no automatic snapshots or hedging. */
  static S3Config config() {
    return config("backoff-min = 20 ms, backoff-max = 100 ms, hedge = false");
  }

  static S3Config config(String retries) {
    String common =
        """
        heartbeat-interval = 50 ms, failure-timeout = 300 ms, takeover-stagger = 100 ms
        log-idle-timeout = 200 ms, step-down-after = 5 s, root-poll-interval = 1 s
        put-bytes-in-flight-max = 1 MiB, batch-size-max = 64 KiB, batch-commands-max = 1000
        linger = 0 ms, linger-max = 100 ms, max-puts-per-second = 0, put-burst = 10
        attempt-timeout = 200 ms, attempt-timeout-max = 400 ms, gets-in-flight = 4
        get-bytes-in-flight-max = 1 MiB, tail-poll-min = 20 ms, tail-poll-max = 100 ms
        """;
    return TestConfig.of(common + retries)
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
    s = builder(config).nodes(nodes).seed(7).start();
    s.await(s.client(1).put(1, 10));
    s.await(s.client(2).put(2, 10));
    s.untilEqual();
    return s.leader();
  }

  /** Configures the group whose bucket this class decodes from now on. */
  Scenario.Builder builder(S3Config config) {
    invariant = new S3BucketInvariant(config.prefix());
    return Scenario.of(S3SimBackends.with(config, invariant));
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

  boolean isData(long epoch, long slot) {
    return invariant.objectAt(epoch, slot) instanceof LogObject.Data;
  }

  boolean isFenceMarker(long epoch, long slot) {
    return invariant.objectAt(epoch, slot) instanceof LogObject.FenceMarker;
  }

  // Request matchers.

  static Predicate<SimRequest> sentBy(SimNode node) {
    return request -> request.node().equals(node.id());
  }

  Predicate<SimRequest> data() {
    return creates(LogObject.Data.class);
  }

  Predicate<SimRequest> fenceMarker() {
    return creates(LogObject.FenceMarker.class);
  }

  private Predicate<SimRequest> creates(Class<? extends LogObject> kind) {
    return request ->
        request.request() instanceof ObjectRequest.Create create
            && keys().parse(create.key()) instanceof ParsedKey.SlotKey slot
            && kind.isInstance(invariant.decodeLogObject(slot, create.bytes()));
  }

  /** Returns a list to which the matching requests are added from now on. */
  static List<SimRequest> recordRequests(Scenario s, Predicate<SimRequest> matcher) {
    List<SimRequest> sent = new ArrayList<>();
    s.bucket()
        .holdNext(request -> {
          if (matcher.test(request)) {
            sent.add(request);
          }
          return false;
        });
    return sent;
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
            && invariant.decodeRoot(replace.bytes()).epoch() > root().epoch();
  }

  /** Matches requests that update the root manifest to publish a snapshot. */
  Predicate<SimRequest> snapshotUpdate() {
    return request ->
        request.request() instanceof ObjectRequest.Replace replace
            && !Objects.equals(invariant.decodeRoot(replace.bytes()).snapshot(), root().snapshot());
  }

  // Common scenario steps.

  /** Writes 11 to key 1 as client 1, and waits until {@code hold} has caught the request. */
  Pending writeUntilHeld(Hold hold) {
    Pending write = s.client(1).put(1, 11);
    s.until(hold::holds, TIMEOUT, "the write is in flight");
    return write;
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
