// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.batch.Batch;
import io.quorate.core.batch.Batcher;
import io.quorate.core.check.Check;
import io.quorate.core.log.CommandKind;
import io.quorate.core.log.DurableState;
import io.quorate.core.log.DurableWrite;
import io.quorate.core.log.Entry;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.Backend;
import io.quorate.core.port.MessageCodec.MalformedMessage;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.Proposal;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.ReplicaCore;
import io.quorate.core.protocol.RoleChange;
import io.quorate.core.protocol.Seat;
import io.quorate.core.protocol.Trace;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Plays the death of a leader before one dies. A JVM loads and links what it runs for the first
 * time while it runs it, and a change of leaders is when a group can least afford that: it took
 * some 40 ms of the time for which nobody led. Cores have no effects of their own, so three of them
 * can play it in memory, with their messages encoded and decoded as they would be.
 */
public final class Rehearsal {
  private static final Logger LOG = LoggerFactory.getLogger(Rehearsal.class);
  private static final List<NodeId> MEMBERS =
      List.of(NodeId.of("n1"), NodeId.of("n2"), NodeId.of("n3"));
  private static final Set<String> PLAYED = ConcurrentHashMap.newKeySet();

  /** So often that the first compiler takes part, too: some 100 ms in all. */
  private static final int TIMES = 20;

  /** Followers seldom hash commands: so many that the hash is compiled before this one leads. */
  private static final int COMMAND_BYTES = 8 * 1024;

  private static final int TICKS_MAX = 1_000;

  private record Delivery(int to, Event event) {}

  private final Backend backend;
  private final List<ReplicaCore> cores = new ArrayList<>();
  private final List<Stage> stages = new ArrayList<>();
  private final ArrayDeque<Delivery> queue = new ArrayDeque<>();
  private Now now = new Now(1_000_000_000, 1_000_000_000);
  private int leader = -1;
  private int dead = -1;

  private Rehearsal(Backend backend, int seed) {
    this.backend = backend;
    for (int self = 0; self < MEMBERS.size(); self++) {
      Random random = new Random(seed + self);
      cores.add(
          backend.core(new Seat(GroupId.of("rehearsal"), MEMBERS.get(self), MEMBERS, random)));
      stages.add(new Stage(self));
    }
  }

  /** Plays on a thread of its own, once in the life of this process for each protocol. */
  public static void begin(Backend backend) {
    if (backend.needs().objects() || !PLAYED.add(backend.name())) {
      return; // a change of leaders in a bucket takes several of its answers anyway
    }
    Thread player =
        new Thread(
            () -> {
              try {
                for (int seed = 0; seed < TIMES; seed++) {
                  play(backend, seed);
                }
              } catch (RuntimeException | Error e) { // it is only a rehearsal
                LOG.debug("the rehearsal failed", e);
              }
            },
            "quorate-rehearsal");
    player.setDaemon(true);
    player.start();
  }

  /**
   * One group from its first election to the first command under its second leader.
   *
   * @throws RuntimeException it does not come to that
   */
  public static void play(Backend backend, int seed) {
    Rehearsal group = new Rehearsal(backend, seed);
    for (int self = 0; self < MEMBERS.size(); self++) {
      group.cores.get(self).restore(DurableState.empty(), group.now, group.stages.get(self));
    }
    group.untilCommitted();
    // Whoever follows for a moment only takes a broken connection for nothing.
    long longEnough = group.now.monotonicNanos() + 1_000_000_000L;
    for (int tick = 0; tick < TICKS_MAX && group.now.monotonicNanos() < longEnough; tick++) {
      group.tickNext();
    }
    group.loseLeader(seed);
    group.untilCommitted();
    Check.that(group.cores.get(group.leader).status().role() == Role.LEADER, "nobody leads");
  }

  /** As it comes under load: one follower lacks the last entry, one learns of the death first. */
  private void loseLeader(int seed) {
    dead = (leader + 1 + seed % 2) % MEMBERS.size();
    queue.add(new Delivery(leader, new Event.Submitted(command())));
    deliver();
    dead = leader;
    leader = -1;
    for (int self = 0; self < MEMBERS.size(); self++) {
      queue.add(new Delivery(self, new Event.Disconnected(MEMBERS.get(dead))));
      if (seed % 4 < 2) {
        deliver();
      }
    }
    deliver();
  }

  private void untilCommitted() {
    long before = 0;
    for (int tick = 0; leader < 0 || stages.get(leader).committed <= before; tick++) {
      Check.that(tick < TICKS_MAX, "nothing is committed after %s ticks", tick);
      tickNext();
      if (leader >= 0 && before == 0) {
        before = Math.max(1, stages.get(leader).committed);
        queue.add(new Delivery(leader, new Event.Submitted(command())));
        deliver();
      }
    }
  }

  private static Proposal command() {
    Batcher batcher = new Batcher(2 * COMMAND_BYTES, 1);
    batcher.append(CommandKind.PLAIN, 0, 0, 0, new byte[COMMAND_BYTES], 0, COMMAND_BYTES, null, 0);
    Batch batch = batcher.cut();
    if (batch == null) {
      throw new IllegalStateException("no batch");
    }
    return batch;
  }

  private void tickNext() {
    int next = -1;
    for (int self = 0; self < cores.size(); self++) {
      if (self != dead
          && (next < 0 || cores.get(self).deadlineNanos() < cores.get(next).deadlineNanos())) {
        next = self;
      }
    }
    long at = Math.max(now.monotonicNanos() + 1, cores.get(next).deadlineNanos());
    now = new Now(at, at);
    queue.add(new Delivery(next, Event.Tick.INSTANCE));
    deliver();
  }

  private void deliver() {
    for (Delivery next = queue.poll(); next != null; next = queue.poll()) {
      if (next.to != dead) {
        cores.get(next.to).step(next.event, now, stages.get(next.to));
      }
    }
  }

  /** Messages arrive at once, and disks are durable at once. */
  private final class Stage implements Effects {
    private final int self;
    private long committed;

    Stage(int self) {
      this.self = self;
    }

    @Override
    public void send(Outgoing message) {
      try {
        Event received =
            new Event.Received(
                MEMBERS.get(self),
                backend.codec().decode(backend.codec().encode(message.message())));
        queue.add(new Delivery(MEMBERS.indexOf(message.to()), received));
      } catch (MalformedMessage e) {
        throw new IllegalStateException(e);
      }
    }

    @Override
    public void persist(DurableWrite write, List<Outgoing> releases) {
      queue.add(new Delivery(self, new Event.Persisted(write.token())));
      releases.forEach(this::send);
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
    public void reject(Proposal proposal, Refusal why) {}

    @Override
    public void notCommitted(long fromSlot, Refusal why) {}

    @Override
    public void trace(Trace trace) {}

    @Override
    public void object(long requestId, ObjectRequest request, long timeoutNanos) {}

    @Override
    public void load(long loadId, long fromSlot, long throughSlot, int bytesMax) {}

    @Override
    public void answer(long readId, long slot) {}

    @Override
    public void rejectRead(long readId, Refusal why) {}

    @Override
    public void readSnapshot(NodeId to, SnapshotRef snapshot, long offset, int bytesMax) {}

    @Override
    public void writeSnapshot(SnapshotRef snapshot, long offset, byte[] bytes) {}

    @Override
    public void install(SnapshotRef snapshot) {}

    @Override
    public void adminDone(long requestId, @Nullable Refusal why) {}

    @Override
    public void halt(String reason) {
      throw new IllegalStateException(reason);
    }
  }
}
