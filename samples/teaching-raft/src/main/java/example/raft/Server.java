// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package example.raft;

import example.raft.Message.AppendEntries;
import example.raft.Message.AppendReply;
import example.raft.Message.RequestVote;
import example.raft.Message.VoteReply;
import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.api.statemachine.Codec;
import io.quorate.core.log.DurableState;
import io.quorate.core.log.DurableWrite;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.log.LogHead;
import io.quorate.core.log.LogView;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.Proposal;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.protocol.ReplicaCore;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.core.protocol.RoleChange;
import io.quorate.core.protocol.Seat;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Connects the rules in {@link Raft} to Quorate's runtime, and serves clients (§8). */
final class Server implements ReplicaCore, Host {
  private static final int UNCOMMITTED_MAX = 16;
  private static final int MESSAGES_PER_STEP_MAX = 10_000;
  private static final int LOAD_BYTES_MAX = 1 << 20;
  private static final Codec<HardState> HARD_STATE = Codec.of(HardState.class);

  record HardState(long term, @Nullable NodeId vote) {}

  private record PendingWrite(long token, long commitIndex) {}

  private record PendingRead(long id, long index) {}

  static final class MessageStormException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    MessageStormException(Message message) {
      super("a handler keeps sending " + message);
    }
  }

  private final Seat seat;
  private final List<NodeId> peers;
  private final boolean electionsOnly;
  private final Log log = new Log();
  private final Raft raft;
  private final List<Outgoing> outbox = new ArrayList<>();
  private final Deque<PendingWrite> writes = new ArrayDeque<>();
  private final Deque<PendingRead> reads = new ArrayDeque<>();

  private DurableState stored = DurableState.empty();
  private RoleChange reported = new RoleChange(Role.RECOVERING, 0, null, "loading the log");
  private Now now = new Now(0, 0);
  private byte @Nullable [] unsavedState;
  private boolean started;
  private long deadlineNanos = Long.MAX_VALUE;
  private long token;
  private long committed;

  Server(Seat seat, boolean electionsOnly) {
    this.seat = seat;
    this.peers = seat.members().stream().filter(member -> !member.equals(seat.self())).toList();
    this.electionsOnly = electionsOnly;
    this.raft = new Raft(this, log);
  }

  @Override
  public void restore(DurableState state, Now now, Effects out) {
    if (!state.headCertain()) {
      throw new StorageFault("the disk lost synced writes, which this backend cannot recover");
    }
    stored = state;
    committed = state.snapshot() == null ? 0 : state.snapshot().slot();
    step(new Event.Loaded(0, List.of()), now, out);
  }

  @Override
  public void step(Event event, Now now, Effects out) {
    this.now = now;
    switch (event) {
      case Event.Tick() -> {
        deadlineNanos = Long.MAX_VALUE;
        raft.onTimeout();
      }
      case Event.Received(NodeId from, Message message) when started -> receive(from, message);
      case Event.Submitted(Proposal proposal) -> propose(proposal, out);
      case Event.ReadRequested read ->
          reads.add(new PendingRead(read.readId(), log.lastIndex() + 1));
      case Event.Loaded loaded -> load(loaded.entries(), out);
      case Event.Persisted(long durable) -> {
        while (!writes.isEmpty() && writes.getFirst().token() <= durable) {
          commit(writes.removeFirst().commitIndex(), out);
        }
      }
      case Event.Admin admin ->
          out.adminDone(
              admin.requestId(),
              Refusal.of(RefusalCode.UNSUPPORTED, "the teaching backend has no admin commands"));
      default -> {}
    }
    reportRole(out);
    serveReads(out);
    flush(out);
  }

  private void load(List<Entry> entries, Effects out) {
    log.restore(entries);
    if (log.lastIndex() < stored.head().slot()) {
      out.load(0, log.lastIndex() + 1, stored.head().slot(), LOAD_BYTES_MAX);
      return;
    }
    byte[] bytes = stored.hardState();
    HardState saved = bytes == null ? new HardState(0, null) : HARD_STATE.decode(bytes);
    started = true;
    raft.onStart(saved.term(), saved.vote());
  }

  private void receive(NodeId from, Message message) {
    switch (message) {
      case RequestVote request -> raft.onRequestVote(from, request);
      case VoteReply reply -> raft.onVoteReply(from, reply);
      case AppendEntries request -> raft.onAppendEntries(from, request);
      case AppendReply reply -> raft.onAppendReply(from, reply);
    }
  }

  private void propose(Proposal proposal, Effects out) {
    if (raft.role != Role.LEADER) {
      out.reject(proposal, Refusal.notLeader(raft.leader));
      return;
    }
    LogHead head = log.head();
    long time = Math.max(now.wallNanos(), head.timeFloorNanos());
    Entry entry =
        proposal.seal(head.slot() + 1, raft.currentTerm, head.nextIndex(), time, head.hash());
    out.proposed(proposal, entry);
    log.append(entry);
    raft.onNewEntry();
  }

  private void appendEmpty(EntryKind kind) {
    LogHead head = log.head();
    long time = Math.max(now.wallNanos(), head.timeFloorNanos());
    long slot = head.slot() + 1;
    log.append(
        Entry.control(
            kind, slot, raft.currentTerm, head.nextIndex(), time, head.hash(), new byte[0]));
    raft.onNewEntry();
  }

  private void reportRole(Effects out) {
    NodeId leader = raft.role == Role.LEADER ? self() : raft.leader;
    RoleChange current = new RoleChange(raft.role, raft.currentTerm, leader, "Figure 2");
    if (started && !current.equals(reported)) {
      reported = current;
      out.role(current);
      if (raft.role == Role.LEADER && !electionsOnly) {
        appendEmpty(EntryKind.TAKEOVER);
      }
    }
  }

  /** A read waits until a later entry commits, which proves that this server was still leading. */
  private void serveReads(Effects out) {
    while (!reads.isEmpty() && raft.role != Role.LEADER) {
      out.rejectRead(reads.removeFirst().id(), Refusal.notLeader(raft.leader));
    }
    while (!reads.isEmpty() && reads.getFirst().index() <= raft.commitIndex) {
      out.answer(reads.removeFirst().id(), raft.commitIndex);
    }
    if (!reads.isEmpty() && reads.getFirst().index() > log.lastIndex()) {
      appendEmpty(EntryKind.COMMANDS);
    }
  }

  /** Holds back messages and commits until all writes are durable, as Figure 2 assumes. */
  private void flush(Effects out) {
    DurableWrite write = log.takeChanges(++token, unsavedState);
    if (write.isNote() && writes.isEmpty()) {
      outbox.forEach(out::send);
      commit(raft.commitIndex, out);
    } else if (!write.isNote() || !outbox.isEmpty()) {
      out.persist(write, List.copyOf(outbox));
      writes.add(new PendingWrite(token, raft.commitIndex));
    }
    unsavedState = null;
    outbox.clear();
  }

  private void commit(long index, Effects out) {
    if (index > committed) {
      committed = index;
      out.commit(index);
    }
  }

  @Override
  public long deadlineNanos() {
    return deadlineNanos;
  }

  @Override
  public boolean saturated(boolean full, Now now) {
    return raft.role == Role.LEADER
        && (electionsOnly || log.lastIndex() - committed >= UNCOMMITTED_MAX);
  }

  @Override
  public LogView log() {
    return log;
  }

  @Override
  public ReplicaStatus status() {
    long last = started ? log.lastIndex() : stored.head().slot();
    long durable = writes.isEmpty() ? last : committed;
    return new ReplicaStatus(
        self(),
        reported.role(),
        reported.role().name().toLowerCase(Locale.ROOT),
        reported.epoch(),
        reported.leader(),
        reported.reason(),
        1,
        last,
        durable,
        committed,
        List.of());
  }

  @Override
  public NodeId self() {
    return seat.self();
  }

  @Override
  public List<NodeId> peers() {
    return peers;
  }

  @Override
  public void send(NodeId to, Message message) {
    if (!peers.contains(to)) {
      throw new IllegalArgumentException(to + " is not one of the peers " + peers);
    }
    if (outbox.size() == MESSAGES_PER_STEP_MAX) {
      throw new MessageStormException(message);
    }
    outbox.add(new Outgoing(to, message));
  }

  @Override
  public void persist(long currentTerm, @Nullable NodeId votedFor) {
    unsavedState = HARD_STATE.encode(new HardState(currentTerm, votedFor));
  }

  @Override
  public void setTimer(long millis) {
    deadlineNanos = now.monotonicNanos() + Duration.ofMillis(millis).toNanos();
  }

  @Override
  public RandomGenerator random() {
    return seat.random();
  }
}
