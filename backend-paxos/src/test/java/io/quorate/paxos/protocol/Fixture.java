// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.api.Role;
import io.quorate.core.group.Configuration;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.DurableState;
import io.quorate.core.log.DurableWrite;
import io.quorate.core.log.Entry;
import io.quorate.core.log.Memory;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.LogStore;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.core.protocol.Seat;
import io.quorate.paxos.PaxosConfig;
import io.quorate.paxos.message.PaxosMessage;
import io.quorate.paxos.message.PaxosMessage.Accept;
import io.quorate.paxos.message.PaxosMessage.Accepted;
import io.quorate.paxos.message.PaxosMessage.Prepare;
import io.quorate.paxos.message.PaxosMessage.Promise;
import io.quorate.paxos.message.PaxosMessage.Vote;
import io.quorate.sim.contract.RecordingEffects;
import io.quorate.sim.contract.TextProposal;
import io.quorate.sim.memory.MemoryLogStore;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * One replica, n1, driven by hand. Messages that wait for a write lie in {@code out().held} until
 * {@link #persist} lets them go.
 */
final class Fixture {
  static final NodeId N1 = NodeId.of("n1");
  static final NodeId N2 = NodeId.of("n2");
  static final NodeId N3 = NodeId.of("n3");
  private static final long WALL = 1_700_000_000_000_000_000L;

  private final List<NodeId> members = new ArrayList<>();
  private final MemoryLogStore.Disk disk = new MemoryLogStore.Disk();
  private PaxosConfig config = PaxosConfig.defaults();
  private RecordingEffects out = RecordingEffects.logOnDisk();
  private @Nullable PaxosReplica core;
  private @Nullable LogStore store;
  private Memory memory = Memory.WHOLE;
  private boolean commitMarkerLost;
  private long nanos = 1_000_000_000L;
  private long nextRead = 1;

  private Fixture(int size) {
    for (int i = 1; i <= size; i++) {
      members.add(NodeId.of("n" + i));
    }
  }

  /** A replica of a group of this size that has never run. */
  static Fixture ofGroup(int size) {
    return new Fixture(size);
  }

  /** A replica of a group of three, which has just begun. */
  static Fixture ofThree() {
    return ofGroup(3).start();
  }

  Fixture config(PaxosConfig other) {
    config = other;
    return this;
  }

  /** What the next start finds of what was told to others. */
  Fixture memory(Memory found) {
    memory = found;
    return this;
  }

  /**
   * Puts an earlier log back under the newest hard state and commit marker, as a lost tail does.
   */
  Fixture revertLogTo(List<Entry> earlier) {
    Objects.requireNonNull(store).write(List.of(new DurableWrite(0, null, 1, null, earlier)));
    return memory(Memory.END_LOST);
  }

  /** Later starts find no commit marker, as after a power loss before it was synced. */
  Fixture withoutCommitMarker() {
    commitMarkerLost = true;
    return this;
  }

  /** The next start cannot read this slot. */
  Fixture damaged(long slot) {
    disk.corrupt(slot, 110);
    return this;
  }

  /** Begins anew with what is durable. */
  Fixture start() {
    nanos += 1_000_000_000L;
    out = RecordingEffects.logOnDisk();
    LogStore opened = disk.open();
    store = opened;
    DurableState found = opened.recover(null, 1 << 20);
    DurableState state =
        new DurableState(
            found.hardState(),
            found.base(),
            found.head(),
            found.epochs(),
            found.tail(),
            found.faulty(),
            found.configurations(),
            found.snapshot(),
            memory,
            commitMarkerLost ? 0 : found.committed());
    core = new PaxosReplica(new Seat(GroupId.of("g"), N1, members, new Random(7)), config);
    core().restore(state, now(), out);
    return this;
  }

  private PaxosReplica core() {
    PaxosReplica running = core;
    if (running == null) {
      throw new IllegalStateException("not started");
    }
    return running;
  }

  RecordingEffects out() {
    return out;
  }

  ReplicaStatus status() {
    return core().status();
  }

  private Now now() {
    return new Now(nanos, WALL);
  }

  /** Lets time pass without anything happening. */
  Fixture pass(long millis) {
    nanos += Duration.ofMillis(millis).toNanos();
    return this;
  }

  Fixture step(Event event) {
    core().step(event, now(), out);
    return this;
  }

  /** Waits for what is due next, and lets it happen. */
  Fixture tick() {
    nanos = Math.max(nanos, core().deadlineNanos());
    return step(Event.Tick.INSTANCE);
  }

  Fixture receive(NodeId from, PaxosMessage message) {
    return step(new Event.Received(from, message));
  }

  /** Everything asked for so far becomes durable, and what waited for it leaves. */
  Fixture persist() {
    LogStore open = store;
    if (open != null) {
      open.write(List.copyOf(out.writes));
    }
    if (out.writes.stream().map(DurableWrite::hardState).anyMatch(hard -> hard != null)) {
      memory = Memory.WHOLE; // from then on the protocol remembers it
    }
    out.writes.clear();
    out.sent.addAll(out.held);
    out.held.clear();
    return step(new Event.Persisted(out.lastToken()));
  }

  Fixture propose(String text) {
    return step(new Event.Submitted(new TextProposal(text)));
  }

  /** Asks to read; returns the name of the read. */
  long read(ReadConsistency consistency) {
    long readId = nextRead++;
    step(new Event.ReadRequested(readId, consistency));
    return readId;
  }

  /** Hears no leader, and asks for a ballot; returns it. */
  long bid() {
    tick();
    return lastTo(N2, Prepare.class).ballot();
  }

  /** Wins a ballot with the help of n2, which has accepted nothing. */
  Fixture lead() {
    receive(N2, new Promise(bid(), 0, 0, List.of())).persist();
    assertThat(status().role()).isEqualTo(Role.LEADER);
    return this;
  }

  /** Another acceptor has everything up to this slot. */
  Fixture accepted(NodeId by, long through) {
    return receive(by, new Accepted(status().epoch(), through, List.of(), 0, false));
  }

  /** The messages of one kind that left for one replica. */
  <M extends PaxosMessage> List<M> sentTo(NodeId to, Class<M> kind) {
    List<M> found = new ArrayList<>();
    for (Outgoing message : out.sent) {
      if (message.to().equals(to) && kind.isInstance(message.message())) {
        found.add(kind.cast(message.message()));
      }
    }
    return found;
  }

  /** The last message of a kind that left for one replica. */
  <M extends PaxosMessage> M lastTo(NodeId to, Class<M> kind) {
    List<M> all = sentTo(to, kind);
    assertThat(all).as("%s to %s in %s", kind.getSimpleName(), to, out.sent).isNotEmpty();
    return all.getLast();
  }

  /** Ballots in which the entries of the log were sealed, from its first slot. */
  List<Long> epochs() {
    List<Long> epochs = new ArrayList<>();
    for (long slot = core().log().firstSlot(); slot <= core().log().lastSlot(); slot++) {
      epochs.add(entry(slot).epoch());
    }
    return epochs;
  }

  Entry entry(long slot) {
    Entry entry = core().log().get(slot);
    if (entry == null) {
      throw new IllegalStateException("no entry at " + slot);
    }
    return entry;
  }

  // What others say.

  /** A log whose entries were sealed in these ballots. */
  static List<Entry> entries(long... epochs) {
    List<Entry> entries = new ArrayList<>();
    ChainHash parent = ChainHash.ROOT;
    for (int i = 0; i < epochs.length; i++) {
      Entry entry =
          new TextProposal("slot " + (i + 1) + " of ballot " + epochs[i])
              .seal(i + 1, epochs[i], i + 1, WALL + i, parent);
      entries.add(entry);
      parent = entry.hash();
    }
    return entries;
  }

  /** A snapshot of four bytes that ends with this entry. */
  static SnapshotRef snapshot(Entry last, Configuration members) {
    return new SnapshotRef(
        "s" + last.slot(),
        last.slot(),
        last.epoch(),
        last.hash(),
        last.lastIndex(),
        last.timeFloorNanos(),
        members.encode(),
        4,
        new byte[32]);
  }

  /** A leader asks for the last of these entries to be accepted, from a slot on. */
  static Accept accept(long ballot, long from, long... epochs) {
    long parentEpoch = from == 1 ? 0 : epochs[(int) from - 2];
    return new Accept(
        ballot, parentEpoch, 0, entries(epochs).subList((int) from - 1, epochs.length));
  }

  /** What an acceptor has accepted, whole. */
  static Vote vote(long slot, long in, long epoch) {
    return new Vote(slot, in, epoch, true);
  }

  /** The commands of an entry, as text. */
  static String text(Entry entry) {
    String body = new String(entry.body(), StandardCharsets.UTF_8);
    int at = body.indexOf("slot ");
    return at < 0 ? "" : body.substring(at).strip();
  }
}
