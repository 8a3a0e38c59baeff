// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package example.paxos;

import example.host.Environment;
import example.host.MemoryLog;
import example.host.Protocol;
import example.paxos.Message.Accept;
import example.paxos.Message.Accepted;
import example.paxos.Message.Nack;
import example.paxos.Message.Prepare;
import example.paxos.Message.Promise;
import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.api.statemachine.Codec;
import io.quorate.core.log.Entry;
import io.quorate.core.protocol.ProtocolMessage;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Multi-Paxos, after Lamport's "Paxos Made Simple". Every server is a proposer, an acceptor and a
 * learner. Acceptors accept slots in order, so the log has no gaps. A value is an entry, and can
 * follow only its parent, which is the entry after which it was created.
 */
final class Paxos implements Protocol {
  static final int HEARTBEAT_MILLIS = 50;
  static final int ELECTION_MILLIS_MIN = 150;
  static final int ELECTION_MILLIS_MAX = 300;
  private static final Codec<Saved> SAVED = Codec.of(Saved.class);

  record Saved(long promised, NavigableMap<Long, Long> acceptedIn, long commitSlot) {}

  // ---- State ----

  private final Environment host;

  // Persistent state. The log has each slot's accepted value, and acceptedIn has its ballot:
  // {5=9, 7=4} means ballot 9 for slots 1 to 5, and 4 for slots 6 and 7. The highest comes first.
  private final MemoryLog log;
  private long promised;
  private final NavigableMap<Long, Long> acceptedIn = new TreeMap<>();

  // Volatile state. The commit slot is saved only to shorten phase 1 after a restart.
  private Role role = Role.FOLLOWER;
  private @Nullable NodeId leader;
  private long commitSlot;

  // Volatile state of candidates and leaders.
  private long preparedSlot;
  private final Map<NodeId, Promise> promises = new TreeMap<>();
  private final Map<NodeId, Long> acceptedBy = new TreeMap<>();

  Paxos(Environment host, MemoryLog log) {
    this.host = host;
    this.log = log;
  }

  @Override
  public Status status() {
    return new Status(role, promised, leader, commitSlot);
  }

  // ---- Start and timer ----

  @Override
  public void onStart(byte @Nullable [] bytes) {
    if (bytes != null) {
      Saved saved = SAVED.decode(bytes);
      promised = saved.promised();
      acceptedIn.putAll(saved.acceptedIn());
      commitSlot = saved.commitSlot();
    }
    resetElectionTimer();
  }

  /** Sends heartbeats if this server is the leader, and otherwise starts phase 1. */
  @Override
  public void onTimeout() {
    if (role == Role.LEADER) {
      sendHeartbeats();
      return;
    }
    // Of three servers, the first owns ballots 3, 6, 9, and the second 4, 7, 10.
    // Observing a ballot promises it, so a proposer is its own first acceptor.
    long servers = host.peers().size() + 1L;
    long rank = host.peers().stream().filter(peer -> peer.compareTo(host.self()) < 0).count();
    observeBallot((promised / servers + 1) * servers + rank);
    role = Role.CANDIDATE;
    prepare(commitSlot + 1);
  }

  /** Keeps the promise to reject lower ballots. */
  @Override
  public void onMessage(NodeId from, ProtocolMessage received) {
    Message message = (Message) received;
    if (message.ballot() < promised) {
      host.send(from, new Nack(promised));
      return;
    }
    observeBallot(message.ballot());
    switch (message) {
      case Prepare request -> onPrepare(from, request);
      case Promise reply -> onPromise(from, reply);
      case Accept request -> onAccept(from, request);
      case Accepted reply -> onAccepted(from, reply);
      case Nack _ -> {}
    }
  }

  private void resetElectionTimer() {
    host.setTimer(host.random().nextInt(ELECTION_MILLIS_MIN, ELECTION_MILLIS_MAX));
  }

  // ---- Leader change ----

  /** Runs phase 1 for as many slots as fit in one message. */
  private void prepare(long fromSlot) {
    preparedSlot = fromSlot;
    promises.clear();
    resetElectionTimer();
    host.peers().forEach(peer -> host.send(peer, new Prepare(promised, fromSlot)));
    onPromise(host.self(), report(fromSlot));
  }

  /** Promises any candidate, however short its log is. */
  private void onPrepare(NodeId from, Prepare request) {
    resetElectionTimer();
    host.send(from, report(request.fromSlot()));
  }

  private Promise report(long fromSlot) {
    List<Entry> values = log.entriesFrom(Math.min(fromSlot, log.lastSlot() + 1));
    return new Promise(promised, fromSlot, values, values.stream().map(this::ballotOf).toList());
  }

  /** Adopts the values that a majority reports, and leads from the first slot without one. */
  private void onPromise(NodeId from, Promise reply) {
    if (role != Role.CANDIDATE || reply.fromSlot() != preparedSlot) {
      return;
    }
    promises.put(from, reply);
    if (!isMajority(promises.size())) {
      return;
    }
    for (int offset = 0; offset < MemoryLog.ENTRIES_MAX; offset++) {
      Entry value = selectValue(offset);
      if (value == null) {
        role = Role.LEADER;
        leader = host.self();
        acceptedBy.clear();
        sendHeartbeats();
        return;
      }
      accept(value);
    }
    prepare(preparedSlot + MemoryLog.ENTRIES_MAX);
  }

  /** Returns the only value that may be decided in a slot: the one with the highest ballot. */
  private @Nullable Entry selectValue(int offset) {
    Entry selected = null;
    long selectedBallot = 0;
    for (Promise promise : promises.values()) {
      // A decided value has a decided parent, which we have selected, so others can be ignored.
      if (offset < promise.values().size() && log.containsParentOf(promise.values().get(offset))) {
        long ballot = promise.acceptedIn().get(offset);
        if (selected == null || ballot > selectedBallot) {
          selected = promise.values().get(offset);
          selectedBallot = ballot;
        }
      }
    }
    return selected;
  }

  private void observeBallot(long ballot) {
    if (ballot > promised) {
      if (role == Role.LEADER) {
        resetElectionTimer();
      }
      role = Role.FOLLOWER;
      leader = null;
      promised = ballot;
      persist();
    }
  }

  private void persist() {
    host.persist(SAVED.encode(new Saved(promised, acceptedIn, commitSlot)));
  }

  // ---- Replication ----

  /** Runs phase 2 for the value that the host has appended. Phase 1 has covered all slots. */
  @Override
  public void onNewEntry() {
    accept(log.entryAt(log.lastSlot()));
    for (NodeId peer : host.peers()) {
      // An acceptor that still lacks earlier values gets this one after its next reply.
      if (acceptedBy.getOrDefault(peer, -1L) == log.lastSlot() - 1) {
        sendValues(peer);
      }
    }
    advanceCommitSlot();
  }

  /** Accepts the leader's values in order, and learns which of them are decided. */
  private void onAccept(NodeId from, Accept request) {
    leader = from;
    resetElectionTimer();
    for (Entry value : request.values()) {
      if (value.slot() == acceptedSlot() + 1) {
        accept(value);
      }
    }
    // Later slots hold values of older ballots, which may differ from the decided ones.
    commitSlot = Math.max(commitSlot, Math.min(request.commitSlot(), acceptedSlot()));
    host.send(from, new Accepted(promised, acceptedSlot()));
  }

  /** Accepts a value in the promised ballot, even if it was created in an older one. */
  private void accept(Entry value) {
    if (!log.contains(value)) {
      // Later values descend from the replaced one, so none of them can be decided.
      log.truncateFrom(value.slot());
      log.append(value);
    }
    acceptedIn.headMap(value.slot()).clear();
    acceptedIn.put(value.slot(), promised);
    persist();
  }

  /** Returns the last slot that is accepted in the promised ballot, or was decided before. */
  private long acceptedSlot() {
    Map.Entry<Long, Long> highest = acceptedIn.firstEntry();
    return highest != null && highest.getValue() == promised ? highest.getKey() : commitSlot;
  }

  private long ballotOf(Entry value) {
    return Objects.requireNonNull(acceptedIn.ceilingEntry(value.slot())).getValue();
  }

  private void sendHeartbeats() {
    host.peers().forEach(this::sendValues);
    host.setTimer(HEARTBEAT_MILLIS);
  }

  private void sendValues(NodeId peer) {
    long next = acceptedBy.getOrDefault(peer, log.lastSlot()) + 1;
    host.send(peer, new Accept(promised, log.entriesFrom(next), commitSlot));
  }

  // ---- Commit ----

  /** Records an acceptor's progress and commits, and sends it the next values. */
  private void onAccepted(NodeId from, Accepted reply) {
    if (role != Role.LEADER) {
      return;
    }
    Long before = acceptedBy.put(from, reply.slot());
    advanceCommitSlot();
    // A duplicate reply changes nothing, and must not cause another request.
    if (!Objects.equals(before, reply.slot()) && reply.slot() < log.lastSlot()) {
      sendValues(from);
    }
  }

  /** Unlike Raft, it may count older entries, because they were accepted again in this ballot. */
  private void advanceCommitSlot() {
    while (commitSlot < log.lastSlot()
        && isMajority(1 + acceptedBy.values().stream().filter(slot -> slot > commitSlot).count())) {
      commitSlot++;
    }
  }

  private boolean isMajority(long servers) {
    return 2 * servers > host.peers().size() + 1;
  }
}
