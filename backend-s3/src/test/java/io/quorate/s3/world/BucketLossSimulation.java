// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.world;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.protocol.AdminCommand;
import io.quorate.s3.backend.S3Backend;
import io.quorate.s3.layout.ObjectKeys;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.objectstore.Execution;
import io.quorate.sim.objectstore.SimBucket;
import io.quorate.sim.objectstore.StoreOptions;
import io.quorate.sim.oracle.Traits;
import io.quorate.sim.scenario.Scenario;
import io.quorate.sim.workload.KvClient.Pending;
import io.quorate.sim.world.SimRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Damages the bucket of a running or stopped group. The run passes if the history stays complete,
 * if the replicas halt and name an object, or if no evidence of the loss is left.
 */
public final class BucketLossSimulation {
  private static final ObjectKeys KEYS = BucketLossOracle.KEYS;

  /** Returns the failure of a seed, or null if it passes. */
  public static @Nullable String failure(long seed) {
    try {
      new BucketLossSimulation(seed).run();
      return null;
    } catch (AssertionError e) {
      return e.getMessage();
    }
  }

  enum Outcome {
    COMPLETE,
    REPORTED,
    UNDETECTABLE
  }

  private enum Damage {
    DELETE_LOG_OBJECT,
    DELETE_SNAPSHOT_OBJECTS,
    DELETE_ROOT,
    DELETE_REGISTRATIONS,
    DELETE_NEWEST,
    EXPIRE_OLDEST,
    ROLL_BACK_ROOT,
    ROLL_BACK_REGISTRATIONS,
    ROLL_BACK_BUCKET,
    CORRUPT_OBJECT,
    CHANGE_ETAGS
  }

  private enum Event {
    NONE,
    TRANSFER,
    FAILOVER,
    RESTART_ALL,
    WIPE_LEADER,
    WIPE_ALL
  }

  private final BucketLossOracle oracle = new BucketLossOracle();
  private final Scenario scenario;
  private final SimRandom random;
  private final List<SimNode> nodes;
  private final Damage damage;
  private final Event event;
  private int clients = 1;

  BucketLossSimulation(long seed) {
    var backend =
        new SimBackend(
            "s3",
            source -> new S3Backend(S3ConfigGenerator.generate(source).with("")),
            Traits.SHARED_STORE,
            () -> List.of(oracle));
    var store = new StoreOptions(2_000_000, 2_000_000, 0, 0, 0, seed % 2 == 0 ? 7 : 1_000);
    scenario = Scenario.of(backend).nodes(1 + (int) (seed % 3)).seed(seed).store(store).start();
    random = scenario.world().random("bucket loss");
    nodes = scenario.cluster().nodes();
    damage = pick(List.of(Damage.values()));
    event = pick(List.of(Event.values()));
  }

  Outcome run() {
    try {
      writeHistory();
      SimNode leader = scenario.leader();
      damageBucket();
      if (!Set.of(Damage.CHANGE_ETAGS, Damage.DELETE_REGISTRATIONS, Damage.ROLL_BACK_REGISTRATIONS)
          .contains(damage)) {
        nodes.forEach(SimNode::expectHaltWithoutRestart);
      }
      Outcome outcome = continueAfter(event, leader);
      // A group that is still running may depend on its memory, so start again from the bucket
      // alone.
      return outcome == Outcome.COMPLETE ? continueAfter(Event.WIPE_ALL, leader) : outcome;
    } catch (AssertionError e) {
      throw new AssertionError(damage + ", " + event + ": " + e.getMessage(), e);
    }
  }

  private void writeHistory() {
    for (long round = random.between(1, 5); round > 0; round--) {
      scenario.puts(1, (int) random.bitsBetween(1, 30), 50);
      scenario.untilEqual();
      SimNode leader = scenario.leader();
      List<Pending> writes = new ArrayList<>();
      for (long i = random.below(5); i > 0; i--) {
        writes.add(startWrite());
        scenario.run(Duration.ofMillis(random.between(1, 5)));
      }
      if (random.chance(0.4)) {
        leader.crash();
        leader.start();
      } else if (random.coin()) {
        leader.order(new AdminCommand.TakeSnapshot());
      }
      writes.forEach(scenario::await);
    }
    // Let every replica learn the last commit and record it.
    scenario.untilEqual();
    scenario.run(Duration.ofMillis(500));
    scenario.untilEqual();
  }

  private Pending startWrite() {
    clients++;
    return scenario.client(clients).put(clients % 10, 1_000L * clients);
  }

  private void damageBucket() {
    SimBucket bucket = scenario.bucket();
    List<Execution> changes = oracle.changes;
    int cut = changes.size() - (int) random.bitsBetween(1, changes.size());
    List<Execution> newest = changes.subList(cut, changes.size());
    switch (damage) {
      case DELETE_LOG_OBJECT -> delete(pick(keysUnder(KEYS.log())));
      case DELETE_SNAPSHOT_OBJECTS ->
          keysUnder(KEYS.snapshots()).stream()
              .filter(key -> random.chance(0.3))
              .forEach(this::delete);
      case DELETE_ROOT -> delete(KEYS.root());
      case DELETE_REGISTRATIONS -> keysUnder(KEYS.nodes()).forEach(this::delete);
      case DELETE_NEWEST -> keysOf(newest).forEach(this::delete);
      case EXPIRE_OLDEST ->
          keysUnder("").stream()
              .filter(Predicate.not(keysOf(newest)::contains))
              .forEach(this::delete);
      case ROLL_BACK_ROOT -> undo(newest, KEYS.root());
      case ROLL_BACK_REGISTRATIONS -> undo(newest, KEYS.nodes());
      case ROLL_BACK_BUCKET -> undo(newest, "");
      case CORRUPT_OBJECT -> {
        String key = pick(keysUnder(""));
        byte[] bytes = Objects.requireNonNull(bucket.get(key)).clone();
        bytes[random.below(bytes.length)] ^= 1;
        bucket.plant(key, bytes);
      }
      case CHANGE_ETAGS -> {
        for (int i = 0; i < 50; i++) {
          scenario.world().after(random.logBetween(1_000_000, 2_000_000_000), bucket::changeEtags);
        }
      }
    }
  }

  private Outcome continueAfter(Event next, SimNode leader) {
    boolean hidden = oracle.hidesLoss();
    boolean needsPeers = hidden && next == Event.WIPE_LEADER;
    // A replica asks only the peers that it finds registered next to a root.
    boolean findsPeers =
        scenario.bucket().get(KEYS.root()) != null
            && nodes.stream()
                .anyMatch(
                    node -> node != leader && scenario.bucket().get(KEYS.node(node.id())) != null);
    if ((hidden && next == Event.WIPE_ALL) || (needsPeers && !findsPeers)) {
      return Outcome.UNDETECTABLE;
    }
    switch (next) {
      case NONE -> {}
      case TRANSFER -> leader.order(new AdminCommand.TransferLeadership(null));
      case FAILOVER -> {
        leader.crash();
        scenario.run(Duration.ofSeconds(3));
      }
      case RESTART_ALL -> nodes.forEach(SimNode::crash);
      case WIPE_LEADER -> leader.wipe();
      case WIPE_ALL -> nodes.forEach(SimNode::wipe);
    }
    nodes.stream().filter(node -> !node.isUp()).forEach(SimNode::start);
    Pending write = startWrite();
    // A peer that has halted has reported the loss, but can no longer warn the others.
    int haltsMax = needsPeers ? 1 : nodes.size();
    scenario.until(
        () -> halts().size() >= haltsMax || (write.isDone() && hasSettled()),
        Duration.ofSeconds(120),
        "the group continues or halts");
    if (halts().isEmpty()) {
      if (next == Event.WIPE_ALL) {
        scenario.await(write);
        scenario.check();
      }
      return Outcome.COMPLETE;
    }
    assertThat(halts()).allMatch(reason -> reason.contains(KEYS.prefix()));
    return Outcome.REPORTED;
  }

  private boolean hasSettled() {
    SimNode leader = scenario.cluster().leader();
    return leader != null
        && nodes.stream()
            .allMatch(
                node -> node.haltReason() != null || node.commitSlot() == leader.commitSlot());
  }

  private List<String> halts() {
    return nodes.stream()
        .filter(node -> node.haltReason() != null)
        .map(node -> String.valueOf(node.haltReason()))
        .toList();
  }

  private void undo(List<Execution> changes, String prefix) {
    for (Execution change : changes.reversed()) {
      if (change.request().key().startsWith(prefix)) {
        scenario.bucket().plant(change.request().key(), change.before());
      }
    }
  }

  private void delete(String key) {
    scenario.bucket().plant(key, null);
  }

  private static List<String> keysOf(List<Execution> changes) {
    return changes.stream().map(change -> change.request().key()).toList();
  }

  private List<String> keysUnder(String prefix) {
    return scenario.bucket().objects().keySet().stream()
        .filter(key -> key.startsWith(prefix))
        .toList();
  }

  private <T> T pick(List<T> values) {
    return values.get(random.below(values.size()));
  }
}
