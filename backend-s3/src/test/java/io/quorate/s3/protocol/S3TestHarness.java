// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol;

import static io.quorate.s3.layout.TestObjects.intact;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.DurableState;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.log.EpochRuns;
import io.quorate.core.log.LogBase;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.Proposal;
import io.quorate.core.protocol.Seat;
import io.quorate.s3.FakeBucket;
import io.quorate.s3.S3Config;
import io.quorate.s3.layout.LogObject;
import io.quorate.s3.layout.ObjectKeys;
import io.quorate.s3.layout.RootManifest;
import io.quorate.sim.contract.RecordingProtocolOutput;
import io.quorate.sim.contract.RecordingProtocolOutput.StoreRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs protocol cores on one in-memory bucket under manual control. The test decides when each
 * request is executed, completed or lost, and when each message is delivered.
 */
final class S3TestHarness {
  static final GroupId GROUP = GroupId.of("bench");
  static final NodeId A = NodeId.of("a");
  static final NodeId B = NodeId.of("b");
  static final NodeId C = NodeId.of("c");

  /** A configuration without linger time or rate limiting, so that batches are sent immediately. */
  static final S3Config CONFIG =
      S3Config.defaults()
          .with(
              new S3Config.Append(4, 1 << 20, 1 << 20, 10_000, Duration.ZERO, Duration.ZERO, 0, 1));

  /** A batch with opaque content. */
  record Batch(int sizeBytes, int count, boolean switchesBackend) implements Proposal {
    Batch(int sizeBytes) {
      this(sizeBytes, 1, false);
    }

    @Override
    public Entry seal(long slot, long epoch, long firstIndex, long timeNanos, ChainHash parent) {
      return Entry.seal(
          new byte[Entry.HEADER_BYTES + sizeBytes],
          EntryKind.COMMANDS,
          slot,
          epoch,
          firstIndex,
          count,
          timeNanos,
          parent);
    }
  }

  final FakeBucket bucket = new FakeBucket();
  final S3Config config;
  final List<NodeId> members;
  final ObjectKeys keys;

  /** The addresses of the replicas. One without an address does not register. */
  final Map<NodeId, String> addresses = new LinkedHashMap<>();

  final Map<NodeId, TestReplica> running = new LinkedHashMap<>();

  /** If positive, the response to every nth request is dropped. If 0, no responses are dropped. */
  int dropResponseEvery;

  private int requests;
  private long seed = 1;
  private long nanos = 1_000_000_000_000L;

  S3TestHarness(S3Config config, NodeId... members) {
    this.config = config;
    this.members = List.of(members);
    this.keys = new ObjectKeys(config.prefix(), GROUP);
  }

  S3TestHarness(NodeId... members) {
    this(CONFIG, members);
  }

  Now now() {
    return new Now(nanos, 1_700_000_000_000_000_000L + nanos);
  }

  /** Advances the clock without firing any timers. */
  void advance(Duration duration) {
    nanos += duration.toNanos();
  }

  /** Starts a replica with an empty disk. */
  TestReplica start(NodeId node) {
    return start(node, DurableState.empty());
  }

  TestReplica start(NodeId node, DurableState state) {
    TestReplica member = new TestReplica(node);
    running.put(node, member);
    member.core.restore(state, now(), member.out);
    return member;
  }

  /** Starts replica A with an empty disk, and lets it create or take over the group. */
  TestReplica startLeader() {
    TestReplica leader = start(A);
    runUntilIdle();
    assertThat(leader.isLeader()).isTrue();
    return leader;
  }

  /** Starts a replica, and lets it run for long enough to confirm a fault and halt. */
  TestReplica startAndSettle(NodeId node, DurableState state) {
    TestReplica replica = start(node, state);
    run(Duration.ofSeconds(20));
    return replica;
  }

  TestReplica startAndSettle(NodeId node) {
    return startAndSettle(node, DurableState.empty());
  }

  static DurableState disk(byte @Nullable [] hardState, @Nullable SnapshotRef snapshot) {
    return new DurableState(
        hardState,
        LogBase.EMPTY,
        new EpochRuns(LogBase.EMPTY),
        List.of(),
        List.of(),
        snapshot,
        true);
  }

  RootManifest root() {
    return intact(() -> RootManifest.decode(keys.root(), GROUP, bucket.get(keys.root())));
  }

  LogObject object(long epoch, long slot) {
    String key = keys.slot(epoch, slot);
    return intact(() -> LogObject.decode(key, root().group(), epoch, slot, bucket.get(key)));
  }

  Entry entry(long epoch, long slot) {
    return ((LogObject.Data) object(epoch, slot)).entry();
  }

  /** Returns a snapshot of 200 bytes that ends at a slot of the current epoch. */
  SnapshotRef snapshotAt(long slot) {
    return TestSnapshots.after(entry(root().epoch(), slot), 200);
  }

  /** Writes a fence marker to the given slot, as if another replica had started a takeover. */
  void fence(long epoch, long slot) {
    bucket.execute(
        new ObjectRequest.Create(
            keys.slot(epoch, slot),
            new LogObject.FenceMarker(
                    epoch,
                    slot,
                    new UUID(9, 9),
                    root().version(),
                    LogObject.FenceReason.TAKEOVER,
                    0)
                .encode(root().group())));
  }

  /** Advances time while executing all requests and delivering all messages. */
  void run(Duration duration) {
    long until = nanos + duration.toNanos();
    while (nanos < until) {
      runUntilIdle();
      long next = until;
      for (TestReplica member : List.copyOf(running.values())) {
        next = Math.min(next, member.core.deadlineNanos());
      }
      nanos = Math.max(nanos + 1, next);
      for (TestReplica member : List.copyOf(running.values())) {
        if (member.core.deadlineNanos() <= nanos) {
          member.step(Event.Tick.INSTANCE);
        }
      }
    }
    runUntilIdle();
  }

  /** Processes all pending requests and messages without advancing time. */
  void runUntilIdle() {
    boolean more = true;
    while (more) {
      more = false;
      for (TestReplica member : List.copyOf(running.values())) {
        more |= member.executePendingRequests();
      }
      more |= deliver();
    }
  }

  /** Delivers the pending messages and returns true if any was delivered. */
  boolean deliver() {
    boolean any = false;
    for (TestReplica member : List.copyOf(running.values())) {
      List<Outgoing> sent = List.copyOf(member.out.sent);
      member.out.sent.clear();
      for (Outgoing message : sent) {
        TestReplica to = running.get(message.to());
        if (to != null && !member.partitioned && !to.partitioned) {
          to.step(new Event.Received(member.id, message.message()));
          any = true;
        }
      }
    }
    return any;
  }

  /** A running replica. */
  final class TestReplica {
    final NodeId id;
    final S3Replica core;
    final RecordingProtocolOutput out = RecordingProtocolOutput.logInStore();

    /** Whether messages to and from this replica are dropped. */
    boolean partitioned;

    /** Whether this replica's store requests are held until the test executes them. */
    boolean held;

    /** Whether the state machine is paused. */
    boolean applyPaused;

    private long applied;
    private long readId;

    TestReplica(NodeId id) {
      this.id = id;
      String address = addresses.getOrDefault(id, "");
      // A replica that joins with its own address need not be a configured member.
      List<NodeId> known = members.contains(id) ? members : List.of(id);
      this.core =
          new S3Replica(new Seat(GROUP, id, known, address, new SplittableRandom(seed++)), config);
    }

    void step(Event event) {
      core.step(event, now(), out);
      if (!applyPaused && !out.commits.isEmpty() && out.commits.getLast() > applied) {
        applied = out.commits.getLast();
        core.step(new Event.Applied(applied), now(), out);
      }
    }

    /** Resumes the state machine and applies all committed entries. */
    void resumeApplying() {
      applyPaused = false;
      step(Event.Tick.INSTANCE);
    }

    String phase() {
      return core.status().phase();
    }

    boolean isLeader() {
      return phase().equals("LEADING");
    }

    long committed() {
      return core.status().commitSlot();
    }

    /** Submits a batch and returns its slot, or -1 if it was rejected. */
    long submit() {
      int before = out.proposed.size();
      step(new Event.Submitted(new Batch(16)));
      return out.proposed.size() > before ? out.proposed.getLast().slot() : -1;
    }

    /** Commits entries one at a time. */
    void append(int entries) {
      for (int i = 0; i < entries; i++) {
        submit();
        S3TestHarness.this.runUntilIdle();
      }
    }

    /** Saves a snapshot at a slot of the current epoch, and lets this leader upload it. */
    void publish(long slot) {
      step(new Event.SnapshotSaved(snapshotAt(slot)));
      completeSnapshotIo();
    }

    /**
     * Executes all pending local snapshot I/O and bucket requests. A snapshot's bytes all equal its
     * slot number.
     */
    void completeSnapshotIo() {
      boolean more = true;
      while (more) {
        S3TestHarness.this.runUntilIdle();
        more = !out.chunkReads.isEmpty() || !out.chunkWrites.isEmpty();
        while (!out.chunkReads.isEmpty()) {
          RecordingProtocolOutput.ChunkRead read = out.chunkReads.removeFirst();
          byte[] bytes =
              new byte
                  [(int) Math.min(read.bytesMax(), read.snapshot().sizeBytes() - read.offset())];
          Arrays.fill(bytes, (byte) read.snapshot().slot());
          step(new Event.SnapshotChunk(read.to(), read.snapshot(), read.offset(), bytes));
        }
        while (!out.chunkWrites.isEmpty()) {
          RecordingProtocolOutput.ChunkWrite write = out.chunkWrites.removeFirst();
          long next = write.offset() + write.bytes().length;
          step(
              new Event.SnapshotReceived(
                  write.snapshot(), next, next == write.snapshot().sizeBytes()));
        }
      }
    }

    long read(ReadConsistency consistency) {
      readId++;
      step(new Event.ReadRequested(readId, consistency));
      return readId;
    }

    void transferLeadership(long requestId, @Nullable NodeId target) {
      step(new Event.Admin(requestId, new AdminCommand.TransferLeadership(target)));
    }

    /** Advances time and fires only this replica's timers. */
    void wait(Duration duration) {
      long until = nanos + duration.toNanos();
      while (core.deadlineNanos() <= until) {
        nanos = Math.max(nanos, core.deadlineNanos());
        step(Event.Tick.INSTANCE);
      }
      nanos = until;
    }

    /**
     * Removes and returns the oldest pending request of this kind whose key contains {@code part}.
     */
    StoreRequest takeRequest(Class<? extends ObjectRequest> kind, String part) {
      for (StoreRequest pending : out.storeRequests) {
        if (kind.isInstance(pending.request()) && pending.request().key().contains(part)) {
          out.storeRequests.remove(pending);
          return pending;
        }
      }
      throw new AssertionError(
          "no " + kind.getSimpleName() + " of " + part + " in " + out.storeRequests);
    }

    boolean hasPending(Class<? extends ObjectRequest> kind, String part) {
      return out.storeRequests.stream()
          .anyMatch(a -> kind.isInstance(a.request()) && a.request().key().contains(part));
    }

    /** Executes a request and delivers the response. */
    ObjectResult execute(StoreRequest pending) {
      ObjectResult result = bucket.execute(pending.request());
      respond(pending, result);
      return result;
    }

    void respond(StoreRequest pending, ObjectResult result) {
      step(new Event.ObjectDone(pending.id(), result));
    }

    /** Executes a request but reports a timeout. */
    void loseResponse(StoreRequest pending) {
      bucket.execute(pending.request());
      respond(pending, new ObjectResult.Unclear("timeout"));
    }

    /** Fires this replica's timers and executes its requests, one at a time, until it is done. */
    void runUntil(BooleanSupplier done) {
      while (!done.getAsBoolean()) {
        advance(Duration.ofMillis(100));
        wait(Duration.ZERO);
        while (!out.storeRequests.isEmpty() && !done.getAsBoolean()) {
          execute(out.storeRequests.removeFirst());
        }
      }
    }

    /** Executes this replica's requests until none are pending. */
    void runUntilIdle() {
      while (!out.storeRequests.isEmpty()) {
        execute(out.storeRequests.removeFirst());
      }
    }

    private boolean executePendingRequests() {
      if (held || out.storeRequests.isEmpty()) {
        return false;
      }
      List<StoreRequest> pending = new ArrayList<>(out.storeRequests);
      out.storeRequests.clear();
      for (StoreRequest one : pending) {
        if (dropResponseEvery != 0 && ++requests % dropResponseEvery == 0) {
          loseResponse(one);
        } else {
          execute(one);
        }
      }
      return true;
    }
  }

  /** Returns the suffix of a slot's key. */
  static String slot(long epoch, long slot) {
    return String.format("%016x/%016x", epoch, slot);
  }
}
