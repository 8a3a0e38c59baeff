// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.jmh;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.check.Check;
import io.quorate.core.log.DurableState;
import io.quorate.core.log.DurableWrite;
import io.quorate.core.log.Entry;
import io.quorate.core.port.Backend;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.Proposal;
import io.quorate.core.protocol.ReplicaCore;
import io.quorate.core.protocol.RoleChange;
import io.quorate.sim.memory.MemoryObjectStore;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs three protocol instances on a single thread. Messages are delivered in order. Message
 * delivery, disk writes, object store requests and command execution take no simulated time, so the
 * clock advances only to elect a leader. The object store keeps only recent objects.
 */
final class SingleThreadedCluster {
  private static final int ELECTION_TURNS_MAX = 1000;

  /**
   * The number of objects that the store retains. This is sufficient as long as no replica lags
   * behind.
   */
  private static final int OBJECTS_MAX = 64;

  private record Delivery(int to, Event event) {}

  private final List<ReplicaCore> cores = new ArrayList<>();
  private final List<OutputRouter> routers = new ArrayList<>();
  private final ArrayDeque<Delivery> queue = new ArrayDeque<>();
  private Now now = new Now(1_000_000_000, 1_000_000_000);
  private int leader = -1;
  private final MemoryObjectStore objects = new MemoryObjectStore.Bucket().open();
  private final ArrayDeque<String> created = new ArrayDeque<>();
  private boolean elected;

  /** Starts three replicas and elects a leader. */
  SingleThreadedCluster(Backend backend) {
    for (int self = 0; self < BenchmarkBackends.MEMBERS.size(); self++) {
      cores.add(backend.core(BenchmarkBackends.seat(BenchmarkBackends.MEMBERS.get(self))));
      routers.add(new OutputRouter(self));
    }
    for (int self = 0; self < cores.size(); self++) {
      cores.get(self).restore(DurableState.empty(), now, routers.get(self));
    }
    drain();
    // Wait for a leader and its first commit. A backend that uses an object store commits nothing
    // before the first command, so in that case wait only for a leader.
    boolean commits = !backend.needs().objects();
    for (int turn = 0; leader < 0 || commits && commitOf(leader) == 0; turn++) {
      Check.that(
          turn < ELECTION_TURNS_MAX, "no leader was elected after %s event loop iterations", turn);
      tickNext();
    }
    elected = true;
  }

  private void tickNext() {
    int next = 0;
    for (int each = 1; each < cores.size(); each++) {
      if (cores.get(each).deadlineNanos() < cores.get(next).deadlineNanos()) {
        next = each;
      }
    }
    long at = Math.max(now.monotonicNanos(), cores.get(next).deadlineNanos());
    now = new Now(at, at);
    step(next, Event.Tick.INSTANCE);
    drain();
  }

  ReplicaCore leader() {
    return cores.get(leader);
  }

  List<NodeId> followers() {
    List<NodeId> followers = new ArrayList<>(BenchmarkBackends.MEMBERS);
    followers.remove(leader);
    return followers;
  }

  Now now() {
    return now;
  }

  /** Proposes a batch, processes all resulting events and returns the leader's commit slot. */
  long commit(Proposal proposal) {
    long before = commitOf(leader);
    step(leader, new Event.Submitted(proposal));
    drain();
    long after = commitOf(leader);
    Check.that(
        after == before + 1, "the commit slot changed unexpectedly from %s to %s", before, after);
    return after;
  }

  private long commitOf(int core) {
    return routers.get(core).committed;
  }

  private void step(int core, Event event) {
    cores.get(core).step(event, now, routers.get(core));
  }

  private void drain() {
    for (Delivery next = queue.poll(); next != null; next = queue.poll()) {
      step(next.to, next.event);
    }
  }

  /** Converts the outputs of one protocol instance into inputs for that instance and its peers. */
  private final class OutputRouter extends WritePathOutputSink {
    private final int self;
    private long committed;

    OutputRouter(int self) {
      this.self = self;
    }

    @Override
    public void send(Outgoing message) {
      queue.add(
          new Delivery(
              BenchmarkBackends.MEMBERS.indexOf(message.to()),
              new Event.Received(BenchmarkBackends.MEMBERS.get(self), message.message())));
    }

    @Override
    public void persist(DurableWrite write, List<Outgoing> releases) {
      queue.add(new Delivery(self, new Event.Persisted(write.token())));
      for (int i = 0; i < releases.size(); i++) {
        send(releases.get(i));
      }
    }

    @Override
    public void commit(long slot) {
      committed = slot;
      queue.add(new Delivery(self, new Event.Applied(slot)));
    }

    @Override
    public void role(RoleChange change) {
      if (change.role() == Role.LEADER) {
        leader = self;
      } else if (leader == self) {
        leader = -1;
      }
    }

    @Override
    public void proposed(Proposal proposal, Entry entry) {}

    @Override
    public void object(long requestId, ObjectRequest request, long timeoutNanos) {
      objects.submit(
          request,
          timeoutNanos,
          result -> queue.add(new Delivery(self, new Event.ObjectDone(requestId, result))));
      if (elected && request instanceof ObjectRequest.Create create) {
        created.add(create.key());
        deleteOldestObject();
      }
    }
  }

  /** Deletes the oldest object, so that a long run does not fill the heap. */
  private void deleteOldestObject() {
    if (created.size() > OBJECTS_MAX) {
      objects.submit(new ObjectRequest.Delete(created.remove()), 0, result -> {});
    }
  }
}
