// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package example.raft;

import example.raft.Message.AppendEntries;
import example.raft.Message.AppendReply;
import example.raft.Message.RequestVote;
import example.raft.Message.VoteReply;
import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.log.Entry;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The rules of Figure 2 in "In Search of an Understandable Consensus Algorithm" (extended version).
 * Section numbers refer to that paper. The handlers are called one at a time, and never block.
 */
final class Raft {
  static final int HEARTBEAT_MILLIS = 50;
  static final int ELECTION_MILLIS_MIN = 150;
  static final int ELECTION_MILLIS_MAX = 300;

  // ---- State ----

  private final Host host;

  // Persistent state. The log saves itself, and the rest is saved by host.persist.
  private final Log log;
  long currentTerm;
  private @Nullable NodeId votedFor;

  // Volatile state. The host reads it after each handler, and applies the committed entries.
  Role role = Role.FOLLOWER;
  @Nullable NodeId leader;
  long commitIndex;

  // Volatile state of candidates and leaders.
  private final Set<NodeId> votes = new TreeSet<>();
  private final Map<NodeId, Long> nextIndex = new TreeMap<>();
  private final Map<NodeId, Long> matchIndex = new TreeMap<>();

  Raft(Host host, Log log) {
    this.host = host;
    this.log = log;
  }

  // ---- Start and timer ----

  /** Starts as a follower, with the values last passed to {@link Host#persist}, or 0 and null. */
  void onStart(long savedTerm, @Nullable NodeId savedVote) {
    currentTerm = savedTerm;
    votedFor = savedVote;
    resetElectionTimer();
  }

  /** Sends heartbeats if this server is the leader, and otherwise starts an election (§5.2). */
  void onTimeout() {
    if (role == Role.LEADER) {
      sendHeartbeats();
      return;
    }
    role = Role.CANDIDATE;
    leader = null;
    setTermAndVote(currentTerm + 1, host.self());
    resetElectionTimer();
    for (NodeId peer : host.peers()) {
      host.send(peer, new RequestVote(currentTerm, log.lastIndex(), log.lastTerm()));
    }
    votes.clear();
    countVote(host.self());
  }

  private void resetElectionTimer() {
    host.setTimer(host.random().nextInt(ELECTION_MILLIS_MIN, ELECTION_MILLIS_MAX));
  }

  // ---- Leader change ----

  /** Grants or refuses a vote (§5.2, §5.4.1). */
  void onRequestVote(NodeId from, RequestVote request) {
    observeTerm(request.term());
    boolean available = votedFor == null || votedFor.equals(from);
    boolean upToDate =
        request.lastLogTerm() == log.lastTerm()
            ? request.lastLogIndex() >= log.lastIndex()
            : request.lastLogTerm() > log.lastTerm();
    boolean granted = request.term() == currentTerm && available && upToDate;
    if (granted) {
      setTermAndVote(currentTerm, from);
      resetElectionTimer();
    }
    host.send(from, new VoteReply(currentTerm, granted));
  }

  /** Counts a vote, and becomes the leader once a majority has voted for this server (§5.2). */
  void onVoteReply(NodeId from, VoteReply reply) {
    observeTerm(reply.term());
    if (role == Role.CANDIDATE && reply.term() == currentTerm && reply.voteGranted()) {
      countVote(from);
    }
  }

  private void countVote(NodeId voter) {
    votes.add(voter);
    if (isMajority(votes.size())) {
      role = Role.LEADER;
      leader = host.self();
      for (NodeId peer : host.peers()) {
        nextIndex.put(peer, log.lastIndex() + 1);
        matchIndex.put(peer, 0L);
      }
      sendHeartbeats();
    }
  }

  private void observeTerm(long term) {
    if (term > currentTerm) {
      if (role == Role.LEADER) {
        resetElectionTimer();
      }
      role = Role.FOLLOWER;
      leader = null;
      setTermAndVote(term, null);
    }
  }

  private void setTermAndVote(long term, @Nullable NodeId vote) {
    currentTerm = term;
    votedFor = vote;
    host.persist(currentTerm, votedFor);
  }

  // ---- Replication ----

  /** Replicates the entry that the host has just appended to this leader's log (§5.3). */
  void onNewEntry() {
    for (NodeId peer : host.peers()) {
      // A follower that still lacks earlier entries gets this one after its next reply.
      if (nextIndexOf(peer) == log.lastIndex()) {
        sendEntries(peer);
      }
    }
    advanceCommitIndex();
  }

  /** Recognizes the leader (§5.2), and adopts its entries and commit index (§5.3). */
  void onAppendEntries(NodeId from, AppendEntries request) {
    observeTerm(request.term());
    if (request.term() < currentTerm) {
      host.send(from, new AppendReply(currentTerm, false, log.lastIndex()));
      return;
    }
    role = Role.FOLLOWER;
    leader = from;
    resetElectionTimer();

    long index = request.prevLogIndex();
    if (index > log.lastIndex() || log.termAt(index) != request.prevLogTerm()) {
      host.send(from, new AppendReply(currentTerm, false, Math.min(index - 1, log.lastIndex())));
      return;
    }
    for (Entry entry : request.entries()) {
      index++;
      // Truncate only on a conflict, because a late request must not remove newer entries.
      if (index <= log.lastIndex() && log.termAt(index) != entry.epoch()) {
        log.truncateFrom(index);
      }
      if (index > log.lastIndex()) {
        log.append(entry);
      }
    }
    // Entries after index have not been compared with the leader's log.
    commitIndex = Math.max(commitIndex, Math.min(request.leaderCommit(), index));
    host.send(from, new AppendReply(currentTerm, true, index));
  }

  private void sendHeartbeats() {
    host.peers().forEach(this::sendEntries);
    host.setTimer(HEARTBEAT_MILLIS);
  }

  private void sendEntries(NodeId peer) {
    long prev = nextIndexOf(peer) - 1;
    List<Entry> entries = log.entriesFrom(prev + 1);
    host.send(peer, new AppendEntries(currentTerm, prev, log.termAt(prev), entries, commitIndex));
  }

  private long nextIndexOf(NodeId peer) {
    return Objects.requireNonNull(nextIndex.get(peer));
  }

  // ---- Commit ----

  /** Records a follower's progress and commits, or retries with earlier entries (§5.3, §5.4.2). */
  void onAppendReply(NodeId from, AppendReply reply) {
    observeTerm(reply.term());
    if (role != Role.LEADER || reply.term() != currentTerm) {
      return;
    }
    long before = nextIndexOf(from);
    if (reply.success()) {
      matchIndex.merge(from, reply.matchIndex(), Math::max);
      nextIndex.merge(from, reply.matchIndex() + 1, Math::max);
      advanceCommitIndex();
    } else {
      nextIndex.merge(from, reply.matchIndex() + 1, Math::min);
    }
    // A duplicate reply changes nothing, and must not cause another request.
    if (nextIndexOf(from) != before && nextIndexOf(from) <= log.lastIndex()) {
      sendEntries(from);
    }
  }

  private void advanceCommitIndex() {
    // A majority does not protect an entry of an earlier term from being replaced (Figure 8).
    for (long n = log.lastIndex(); n > commitIndex && log.termAt(n) == currentTerm; n--) {
      if (isMajority(copiesOf(n))) {
        commitIndex = n;
      }
    }
  }

  private long copiesOf(long index) {
    return 1 + matchIndex.values().stream().filter(match -> match >= index).count();
  }

  private boolean isMajority(long servers) {
    return 2 * servers > host.peers().size() + 1;
  }
}
