// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.DurableWrite;
import io.quorate.core.log.Entry;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.Seat;
import io.quorate.s3.S3Config;
import io.quorate.sim.contract.RecordingProtocolOutput;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A seeded simulation of three protocol cores on one bucket, which checks that all replicas commit
 * the same log. Requests may be lost or execute long after their timeout. Messages may be lost,
 * delayed or duplicated. Processes crash and restart, with or without their disks.
 */
final class ProtocolFuzzer {
  private static final GroupId GROUP = GroupId.of("world");
  private static final long MILLI = 1_000_000;

  private record ScheduledEvent(long at, long order, Runnable what) {}

  private final class Node {
    final NodeId id;
    S3Replica core;
    RecordingProtocolOutput out = RecordingProtocolOutput.logInStore();
    int runNumber;
    boolean up;
    byte @Nullable [] hardState;
    @Nullable SnapshotRef snapshot;
    long applied;
    long snapshotAt;
    long tickAt = Long.MAX_VALUE;
    long committed;
    final TreeMap<Long, Entry> pending = new TreeMap<>();
    final TreeMap<Long, Long> reads = new TreeMap<>();
    boolean isLeader;
    long isolatedUntil;

    Node(NodeId id) {
      this.id = id;
      this.core = newCore();
    }

    private S3Replica newCore() {
      return new S3Replica(new Seat(GROUP, id, members, id + ":1", random.split()), config);
    }
  }

  final long seed;
  final SplittableRandom random;
  final S3Config config;
  final List<NodeId> members = List.of(NodeId.of("a"), NodeId.of("b"), NodeId.of("c"));
  final FakeBucket bucket = new FakeBucket();
  private final List<Node> nodes = new ArrayList<>();
  private final TreeMap<Long, List<ScheduledEvent>> queue = new TreeMap<>();
  private final TreeMap<Long, ChainHash> log = new TreeMap<>();
  private final Set<ChainHash> reportedUncommitted = new HashSet<>();
  private long now = 1_000_000_000_000L;
  private long nextSequence;
  private long reads;
  private boolean faults = true;
  private long acked;
  long acknowledged;
  long notCommitted;
  long epochs;
  long installs;
  long readsServed;

  ProtocolFuzzer(long seed) {
    this.seed = seed;
    this.random = new SplittableRandom(seed);
    boolean lease = random.nextInt(4) == 0;
    boolean sent = random.nextInt(4) == 0;
    this.config =
        new S3Config(
            "",
            new S3Config.Timing(
                Duration.ofMillis(100),
                Duration.ofMillis(400 + random.nextInt(400)),
                Duration.ofMillis(100),
                Duration.ofMillis(random.nextInt(400)),
                Duration.ofMillis(1000 + random.nextInt(3000)),
                Duration.ofMillis(500)),
            new S3Config.Append(
                1 + random.nextInt(4),
                1 << 20,
                1 << 20,
                100,
                Duration.ofMillis(random.nextInt(3) * 5L),
                Duration.ofMillis(50),
                0,
                1),
            new S3Config.Reads(
                Duration.ofMillis(lease ? 300 : 0),
                0.01,
                sent ? S3Config.ReadBarrier.SENT : S3Config.ReadBarrier.COMMITTED),
            new S3Config.Requests(
                Duration.ofMillis(150),
                Duration.ofMillis(400),
                Duration.ofMillis(10),
                Duration.ofMillis(200),
                true,
                1 + random.nextInt(6),
                1 << 16,
                Duration.ofMillis(20),
                Duration.ofMillis(200)),
            new S3Config.Snapshots(
                1000, 32, random.nextInt(4), Duration.ofMillis(500 + random.nextInt(2000))));
    for (NodeId member : members) {
      nodes.add(new Node(member));
    }
  }

  private Now instant() {
    return new Now(now, now);
  }

  private void at(long when, Runnable what) {
    queue
        .computeIfAbsent(when, w -> new ArrayList<>())
        .add(new ScheduledEvent(when, nextSequence++, what));
  }

  private void scheduleAfter(long nanos, Runnable what) {
    at(now + Math.max(1, nanos), what);
  }

  private long randomDelay(int least, int most) {
    return (least + random.nextInt(most - least + 1)) * MILLI + random.nextInt(1000);
  }

  void run() {
    for (Node node : nodes) {
      scheduleAfter(randomDelay(0, 50), () -> start(node));
    }
    scheduleAfter(randomDelay(1, 10), this::runClientStep);
    scheduleAfter(randomDelay(200, 2000), this::injectFault);
    runUntil(now + (5 + random.nextInt(20)) * 1000L * MILLI);
    faults = false;
    for (Node node : nodes) {
      if (!node.up) {
        start(node);
      }
    }
    runUntil(now + 15_000 * MILLI);
    long before = acknowledged;
    runUntil(now + 2_000 * MILLI);
    require(acknowledged > before, () -> "the group made no progress");
    for (Node node : nodes) {
      require(log.lastKey() - node.committed < 100, () -> node.id + " lags behind");
    }
  }

  private void require(boolean holds, Supplier<String> what) {
    if (!holds) {
      throw new AssertionError("seed " + seed + ": " + what.get() + describeNodes());
    }
  }

  private String describeNodes() {
    StringBuilder text = new StringBuilder();
    for (Node node : nodes) {
      text.append('\n').append(node.core.status()).append(" applied ").append(node.applied);
    }
    return text.toString();
  }

  private void runUntil(long until) {
    while (!queue.isEmpty() && queue.firstKey() <= until) {
      var first = queue.pollFirstEntry();
      now = Math.max(now, first.getKey());
      for (ScheduledEvent scheduled : first.getValue()) {
        scheduled.what.run();
      }
    }
    now = Math.max(now, until);
  }

  private void start(Node node) {
    if (node.up) {
      return;
    }
    node.up = true;
    node.runNumber++;
    node.out = RecordingProtocolOutput.logInStore();
    node.core = node.newCore();
    node.pending.clear();
    node.reads.clear();
    node.isLeader = false;
    SnapshotRef snapshot = node.snapshot;
    node.committed = snapshot == null ? 0 : snapshot.slot();
    node.applied = node.committed;
    node.core.restore(S3TestHarness.disk(node.hardState, snapshot), instant(), node.out);
    processOutputs(node);
  }

  private void crash(Node node) {
    node.up = false;
    node.runNumber++;
    if (random.nextInt(3) == 0) {
      node.hardState = null;
      node.snapshot = null;
    }
    scheduleAfter(randomDelay(10, 3000), () -> start(node));
  }

  private void step(Node node, int runNumber, Event event) {
    if (node.up && node.runNumber == runNumber) {
      node.core.step(event, instant(), node.out);
      processOutputs(node);
    }
  }

  /** Executes the core's outputs and checks the outcomes that it reports. */
  private void processOutputs(Node node) {
    RecordingProtocolOutput out = node.out;
    int runNumber = node.runNumber;
    require(out.halts.isEmpty(), () -> node.id + " halted: " + out.halts);
    for (DurableWrite write : out.writes) {
      node.hardState = write.hardState();
    }
    out.writes.clear();
    for (Entry entry : out.proposed) {
      node.pending.put(entry.slot(), entry);
    }
    out.proposed.clear();
    out.rejected.clear();
    checkCommits(node);
    for (SnapshotRef install : out.installs) {
      node.committed = install.slot();
      node.snapshot = install;
      installs++;
      scheduleAfter(randomDelay(0, 20), () -> applyUpTo(node, runNumber, install.slot()));
    }
    out.installs.clear();
    for (RecordingProtocolOutput.NotCommitted refused : out.notCommitted) {
      for (Entry entry : node.pending.tailMap(refused.fromSlot()).values()) {
        notCommitted++;
        reportedUncommitted.add(entry.hash());
        require(
            !entry.hash().equals(log.get(entry.slot())),
            () -> entry + " is in the log but was reported as not committed");
      }
      node.pending.tailMap(refused.fromSlot()).clear();
    }
    out.notCommitted.clear();
    out.roles.forEach(role -> {
      epochs = Math.max(epochs, role.epoch());
      boolean isLeader = role.role() == io.quorate.api.Role.LEADER;
      if (!isLeader) {
        // The outcomes of pending proposals are unknown after the leader steps down.
        node.pending.clear();
      }
      node.isLeader = isLeader;
    });
    out.roles.clear();
    out.readSlots.forEach((id, slot) -> {
      Long floor = node.reads.remove(id);
      if (floor != null) {
        readsServed++;
        require(slot >= floor, () -> node.id + " served a stale read at slot " + slot);
      }
    });
    out.readSlots.clear();
    out.rejectedReads.clear();
    for (Outgoing message : out.sent) {
      deliver(node, message);
    }
    out.sent.clear();
    for (RecordingProtocolOutput.StoreRequest pendingRequest : out.storeRequests) {
      execute(node, pendingRequest);
    }
    out.storeRequests.clear();
    for (RecordingProtocolOutput.ChunkRead read : out.chunkReads) {
      byte[] bytes =
          new byte[(int) Math.min(read.bytesMax(), read.snapshot().sizeBytes() - read.offset())];
      Arrays.fill(bytes, (byte) read.snapshot().slot());
      scheduleAfter(
          randomDelay(0, 10),
          () ->
              step(
                  node,
                  runNumber,
                  new Event.SnapshotChunk(read.to(), read.snapshot(), read.offset(), bytes)));
    }
    out.chunkReads.clear();
    for (RecordingProtocolOutput.ChunkWrite write : out.chunkWrites) {
      long next = write.offset() + write.bytes().length;
      scheduleAfter(
          randomDelay(0, 10),
          () ->
              step(
                  node,
                  runNumber,
                  new Event.SnapshotReceived(
                      write.snapshot(), next, next == write.snapshot().sizeBytes())));
    }
    out.chunkWrites.clear();
    out.traces.clear();
    out.adminResults.clear();
    schedule(node);
  }

  private void schedule(Node node) {
    long deadline = node.core.deadlineNanos();
    if (deadline < node.tickAt) {
      node.tickAt = deadline;
      int runNumber = node.runNumber;
      at(
          Math.max(now + 1, deadline),
          () -> {
            if (node.runNumber == runNumber) {
              node.tickAt = Long.MAX_VALUE;
              step(node, runNumber, Event.Tick.INSTANCE);
            }
          });
    }
    if (node.tickAt <= now) {
      node.tickAt = Long.MAX_VALUE;
    }
  }

  private void checkCommits(Node node) {
    for (long through : node.out.commits) {
      while (node.committed < through) {
        node.committed++;
        Entry entry = node.core.log().get(node.committed);
        if (entry == null) {
          throw new AssertionError(
              node.id + " committed slot " + node.committed + ", which is not in its log");
        }
        ChainHash known = log.putIfAbsent(node.committed, entry.hash());
        require(
            known == null || known.equals(entry.hash()),
            () -> "logs diverge at slot " + node.committed);
        require(
            !reportedUncommitted.contains(entry.hash()),
            () -> entry + " was committed after it was reported as not committed");
        Entry own = node.pending.remove(node.committed);
        if (own != null) {
          require(
              own.hash().equals(entry.hash()),
              () -> "a different entry was committed in place of " + own);
          acknowledged++;
          acked = Math.max(acked, node.committed);
        }
      }
    }
    if (!node.out.commits.isEmpty()) {
      int runNumber = node.runNumber;
      long through = node.committed;
      scheduleAfter(randomDelay(0, 20), () -> applyUpTo(node, runNumber, through));
    }
    node.out.commits.clear();
  }

  private void applyUpTo(Node node, int runNumber, long slot) {
    if (!node.up || node.runNumber != runNumber || slot <= node.applied) {
      return;
    }
    node.applied = slot;
    Entry last = node.core.log().get(slot);
    step(node, runNumber, new Event.Applied(slot));
    if (last != null && slot - node.snapshotAt > 5 + random.nextInt(40)) {
      node.snapshotAt = slot;
      SnapshotRef taken = TestSnapshots.after(last, 100);
      scheduleAfter(
          randomDelay(0, 50),
          () -> {
            if (node.up && node.runNumber == runNumber) {
              SnapshotRef before = node.snapshot;
              if (before == null || before.slot() < taken.slot()) {
                node.snapshot = taken;
              }
              step(node, runNumber, new Event.SnapshotSaved(taken));
            }
          });
    }
  }

  private void deliver(Node from, Outgoing message) {
    int outcome = faults ? random.nextInt(100) : 50;
    if (outcome < 10) {
      return;
    }
    Node to = nodes.get(members.indexOf(message.to()));
    if (from.isolatedUntil > now || to.isolatedUntil > now) {
      return;
    }
    for (int i = 0; i < (outcome > 95 ? 2 : 1); i++) {
      long delay = outcome < 20 ? randomDelay(1, 800) : randomDelay(1, 10);
      scheduleAfter(
          delay, () -> step(to, to.runNumber, new Event.Received(from.id, message.message())));
    }
  }

  /**
   * Executes a request promptly, late or never, and randomly replaces the response with an error.
   */
  private void execute(Node node, RecordingProtocolOutput.StoreRequest pendingRequest) {
    int runNumber = node.runNumber;
    int outcome = faults ? random.nextInt(100) : 50;
    long timeout = pendingRequest.timeoutNanos();
    if (node.isolatedUntil > now && random.nextInt(3) != 0) {
      outcome = 10;
    }
    if (outcome < 4) {
      scheduleAfter(
          timeout,
          () -> respond(node, runNumber, pendingRequest, new ObjectResult.Unclear("lost")));
    } else if (outcome < 8) {
      scheduleAfter(randomDelay(1, 60), () -> bucket.execute(pendingRequest.request()));
      scheduleAfter(
          timeout,
          () -> respond(node, runNumber, pendingRequest, new ObjectResult.Unclear("timeout")));
    } else if (outcome < 12) {
      scheduleAfter(timeout + randomDelay(0, 6000), () -> bucket.execute(pendingRequest.request()));
      scheduleAfter(
          timeout,
          () -> respond(node, runNumber, pendingRequest, new ObjectResult.Unclear("late")));
    } else if (outcome < 15) {
      boolean executed = random.nextBoolean();
      scheduleAfter(
          randomDelay(1, 60),
          () -> {
            if (executed) {
              bucket.execute(pendingRequest.request());
            }
            respond(node, runNumber, pendingRequest, new ObjectResult.Unclear("500"));
          });
    } else if (outcome < 17) {
      ObjectResult result =
          random.nextBoolean() ? new ObjectResult.Throttled() : new ObjectResult.Conflict();
      scheduleAfter(randomDelay(1, 30), () -> respond(node, runNumber, pendingRequest, result));
    } else {
      long execute = outcome > 95 ? randomDelay(10, 140) : randomDelay(5, 30);
      scheduleAfter(
          execute,
          () -> {
            ObjectResult result = bucket.execute(pendingRequest.request());
            scheduleAfter(
                randomDelay(0, 5), () -> respond(node, runNumber, pendingRequest, result));
          });
    }
  }

  private void respond(
      Node node,
      int runNumber,
      RecordingProtocolOutput.StoreRequest pendingRequest,
      ObjectResult result) {
    step(node, runNumber, new Event.ObjectDone(pendingRequest.id(), result));
  }

  private void runClientStep() {
    Node node = nodes.get(random.nextInt(nodes.size()));
    if (node.up) {
      while (node.isLeader && !node.core.saturated(false, instant()) && random.nextInt(3) != 0) {
        step(
            node,
            node.runNumber,
            new Event.Submitted(new S3TestHarness.Batch(8 + random.nextInt(60))));
      }
      if (random.nextInt(3) == 0) {
        reads++;
        node.reads.put(reads, acked);
        boolean lease = !config.reads().lease().isZero() && random.nextBoolean();
        ReadConsistency mode = lease ? ReadConsistency.LEASE : ReadConsistency.LINEARIZABLE;
        step(node, node.runNumber, new Event.ReadRequested(reads, mode));
      }
      schedule(node);
    }
    scheduleAfter(randomDelay(1, 30), this::runClientStep);
  }

  private void injectFault() {
    if (!faults) {
      return;
    }
    Node node = nodes.get(random.nextInt(nodes.size()));
    switch (random.nextInt(6)) {
      case 4, 5 -> {
        for (Node leader : nodes) {
          if (leader.isLeader) {
            leader.isolatedUntil = now + randomDelay(500, 3000);
          }
        }
      }
      case 0, 1 -> {
        if (node.up) {
          crash(node);
        }
      }
      case 2 -> {
        for (Node leader : nodes) {
          if (leader.up && leader.isLeader) {
            step(
                leader,
                leader.runNumber,
                new Event.Admin(
                    nextSequence++,
                    new AdminCommand.TransferLeadership(random.nextBoolean() ? null : node.id)));
          }
        }
      }
      default -> {
        for (Node leader : nodes) {
          if (leader.up && leader.isLeader) {
            crash(leader);
          }
        }
      }
    }
    scheduleAfter(randomDelay(100, 3000), this::injectFault);
  }
}
