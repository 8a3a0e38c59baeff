// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package example.host;

import example.host.Protocol.Status;
import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.group.Configuration;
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
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.Proposal;
import io.quorate.core.protocol.ProtocolMessage;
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
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Connects a {@link Protocol} to Quorate's runtime, and serves clients. */
public final class Server implements ReplicaCore, Environment {
  private static final int MESSAGES_PER_STEP_MAX = 10_000;
  private static final int LOAD_BYTES_MAX = 1 << 20;
  private static final long REQUEST_TIMEOUT_NANOS = Duration.ofSeconds(2).toNanos();

  /** Where the log is kept. */
  public enum Storage {
    /** The log stays empty, as in the first stage of the Raft exercise. */
    NONE(0),
    /** The server writes the log to its own disk. */
    DISK(16),
    /** The protocol writes one entry at a time to a bucket, so a longer queue only adds delay. */
    BUCKET(2);

    private final int uncommittedMax;

    Storage(int uncommittedMax) {
      this.uncommittedMax = uncommittedMax;
    }
  }

  private record PendingWrite(long token, long commitSlot, boolean hasEntries) {}

  private record PendingRead(long id, long slot) {}

  static final class MessageStormException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    MessageStormException(ProtocolMessage message) {
      super("a handler keeps sending " + message);
    }
  }

  private final Seat seat;
  private final List<NodeId> peers;
  private final Storage storage;
  private final MemoryLog log = new MemoryLog();
  private final Protocol protocol;
  private final List<Outgoing> outbox = new ArrayList<>();
  private final List<ObjectRequest> requests = new ArrayList<>();
  private final Map<Long, Consumer<ObjectResult>> handlers = new HashMap<>();
  private final Deque<PendingWrite> writes = new ArrayDeque<>();
  private final Deque<PendingRead> reads = new ArrayDeque<>();

  private DurableState stored = DurableState.empty();
  private RoleChange reported = new RoleChange(Role.RECOVERING, 0, null, "loading the log");
  private Now now = new Now(0, 0);
  private byte @Nullable [] unsavedState;
  private boolean started;
  private long deadlineNanos = Long.MAX_VALUE;
  private long token;
  private long sentRequests;
  private long committed;

  /** Creates a server that runs the protocol that {@code factory} returns. */
  public Server(Seat seat, Storage storage, BiFunction<Environment, MemoryLog, Protocol> factory) {
    this.seat = seat;
    this.peers = seat.members().stream().filter(member -> !member.equals(seat.self())).toList();
    this.storage = storage;
    this.protocol = factory.apply(this, log);
  }

  @Override
  public void restore(DurableState state, Now now, Effects out) {
    if (storage == Storage.BUCKET) {
      out.members(Configuration.ofVoters(seat.members()));
    } else if (state.headCertain()) {
      stored = state;
    } else {
      throw new StorageFault("the disk lost synced writes, which this backend cannot recover");
    }
    committed = state.snapshot() == null ? 0 : state.snapshot().slot();
    step(new Event.Loaded(0, List.of()), now, out);
  }

  @Override
  public void step(Event event, Now now, Effects out) {
    this.now = now;
    switch (event) {
      case Event.Tick() -> {
        deadlineNanos = Long.MAX_VALUE;
        protocol.onTimeout();
      }
      case Event.Received(NodeId from, var message) when started ->
          protocol.onMessage(from, message);
      case Event.Submitted(Proposal proposal) -> propose(proposal, out);
      case Event.ReadRequested read ->
          reads.add(new PendingRead(read.readId(), log.lastSlot() + 1));
      case Event.ObjectDone(long id, ObjectResult result) ->
          Objects.requireNonNull(handlers.remove(id)).accept(result);
      case Event.Loaded loaded -> load(loaded.entries(), out);
      case Event.Persisted(long durable) -> {
        while (!writes.isEmpty() && writes.getFirst().token() <= durable) {
          commit(writes.removeFirst().commitSlot(), out);
        }
      }
      case Event.Admin admin ->
          out.adminDone(
              admin.requestId(),
              Refusal.of(RefusalCode.UNSUPPORTED, "the teaching backends have no admin commands"));
      default -> {}
    }
    reportRole(out);
    serveReads(out);
    if (storage == Storage.BUCKET) {
      flushToBucket(out);
    } else {
      flushToDisk(out);
    }
  }

  private void load(List<Entry> entries, Effects out) {
    log.restore(entries);
    if (log.lastSlot() < stored.head().slot()) {
      out.load(0, log.lastSlot() + 1, stored.head().slot(), LOAD_BYTES_MAX);
      return;
    }
    started = true;
    protocol.onStart(stored.hardState());
  }

  private void propose(Proposal proposal, Effects out) {
    if (reported.role() != Role.LEADER) {
      out.reject(proposal, Refusal.notLeader(reported.leader()));
      return;
    }
    LogHead head = log.head();
    long time = Math.max(now.wallNanos(), head.timeFloorNanos());
    Entry entry =
        proposal.seal(head.slot() + 1, reported.epoch(), head.nextIndex(), time, head.hash());
    out.proposed(proposal, entry);
    log.append(entry);
    protocol.onNewEntry();
  }

  private void appendEmpty(EntryKind kind) {
    LogHead head = log.head();
    long time = Math.max(now.wallNanos(), head.timeFloorNanos());
    long slot = head.slot() + 1;
    long epoch = protocol.status().epoch();
    log.append(Entry.control(kind, slot, epoch, head.nextIndex(), time, head.hash(), new byte[0]));
    protocol.onNewEntry();
  }

  private void reportRole(Effects out) {
    Status status = protocol.status();
    NodeId leader = status.role() == Role.LEADER ? self() : status.leader();
    RoleChange current = new RoleChange(status.role(), status.epoch(), leader, "teaching");
    // A new Paxos leader has just adopted entries, and takes office once they are on its disk.
    if (started && !current.equals(reported) && (status.role() != Role.LEADER || !isWriting())) {
      reported = current;
      out.role(current);
      if (status.role() == Role.LEADER && storage != Storage.NONE) {
        appendEmpty(EntryKind.TAKEOVER);
      }
    }
  }

  private boolean isWriting() {
    return storage == Storage.DISK
        && (log.hasNewEntries() || writes.stream().anyMatch(PendingWrite::hasEntries));
  }

  /** A read waits until a later entry commits, which proves that this server was still leading. */
  private void serveReads(Effects out) {
    Status status = protocol.status();
    while (!reads.isEmpty() && reported.role() != Role.LEADER) {
      out.rejectRead(reads.removeFirst().id(), Refusal.notLeader(reported.leader()));
    }
    while (!reads.isEmpty() && reads.getFirst().slot() <= status.commitSlot()) {
      out.answer(reads.removeFirst().id(), status.commitSlot());
    }
    if (!reads.isEmpty() && reads.getFirst().slot() > log.lastSlot()) {
      appendEmpty(EntryKind.COMMANDS);
    }
  }

  /** Holds back messages and commits until all writes are durable, as the papers assume. */
  private void flushToDisk(Effects out) {
    long commitSlot = protocol.status().commitSlot();
    boolean hasEntries = log.hasNewEntries();
    DurableWrite write = log.takeChanges(++token, unsavedState);
    if (write.isNote() && writes.isEmpty()) {
      outbox.forEach(out::send);
      commit(commitSlot, out);
    } else if (!write.isNote() || !outbox.isEmpty()) {
      out.persist(write, List.copyOf(outbox));
      writes.add(new PendingWrite(token, commitSlot, hasEntries));
    }
    unsavedState = null;
    outbox.clear();
  }

  private void flushToBucket(Effects out) {
    requests.forEach(request -> out.object(sentRequests++, request, REQUEST_TIMEOUT_NANOS));
    requests.clear();
    commit(protocol.status().commitSlot(), out);
  }

  private void commit(long slot, Effects out) {
    if (slot > committed) {
      committed = slot;
      out.commit(slot);
    }
  }

  @Override
  public long deadlineNanos() {
    return deadlineNanos;
  }

  @Override
  public boolean saturated(boolean full, Now now) {
    return protocol.status().role() == Role.LEADER
        && log.lastSlot() - committed >= storage.uncommittedMax;
  }

  @Override
  public LogView log() {
    return log;
  }

  @Override
  public ReplicaStatus status() {
    long last = Math.max(committed, started ? log.lastSlot() : stored.head().slot());
    long durable = writes.isEmpty() && storage != Storage.BUCKET ? last : committed;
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
  public void send(NodeId to, ProtocolMessage message) {
    if (!peers.contains(to)) {
      throw new IllegalArgumentException(to + " is not one of the peers " + peers);
    }
    if (outbox.size() == MESSAGES_PER_STEP_MAX) {
      throw new MessageStormException(message);
    }
    outbox.add(new Outgoing(to, message));
  }

  @Override
  public void persist(byte[] state) {
    unsavedState = state;
  }

  @Override
  public void request(ObjectRequest request, Consumer<ObjectResult> handler) {
    handlers.put(sentRequests + requests.size(), handler);
    requests.add(request);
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
