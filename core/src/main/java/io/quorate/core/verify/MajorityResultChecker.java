// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.verify;

import io.quorate.api.NodeId;
import io.quorate.core.group.Configuration;
import io.quorate.core.verify.VerificationMessage.Request;
import io.quorate.core.verify.VerificationMessage.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Periodically compares this replica's command results with those of the voters. Each replica
 * checks only itself, so the leader has no special authority. Each verification round covers the
 * commands since the last confirmed index. It ends when a majority agrees, either with this replica
 * or on a different result. A peer with different results but an equal state counts as agreeing.
 *
 * <p>This class uses no threads, clock or I/O. It is not thread-safe.
 */
public final class MajorityResultChecker {
  private static final int SAMPLES_PER_RESPONSE = 32;

  /** How long a routine round waits for the previous round's majority before it asks all voters. */
  static final long ASK_ALL_AFTER_NANOS = 100_000_000;

  /** The outcome of the current verification round so far. */
  public sealed interface Verdict {}

  /**
   * No verification round is in progress, and a majority has the same results up to {@link
   * #confirmedIndex()}.
   */
  public record Confirmed() implements Verdict {}

  /** The verification round needs more responses before a majority can be determined. */
  public record Waiting() implements Verdict {}

  /**
   * No mismatch was found, but the reachable voters that have verification enabled do not form a
   * majority.
   */
  public record NoMajority() implements Verdict {}

  /** A voter has different results, and neither side has a majority yet. */
  public record UnresolvedMismatch(NodeId peer, Divergence difference) implements Verdict {}

  /** A majority agrees on different results, so this replica has diverged. */
  public record Diverged(List<NodeId> majority, Divergence difference) implements Verdict {}

  private final NodeId self;
  private final int version;
  private final ResultHashHistory history;
  private final BiConsumer<NodeId, VerificationMessage> send;
  private final TreeMap<NodeId, PeerVerificationState> verifications = new TreeMap<>();

  /** The latest request from each peer, held until this replica has applied the requested slot. */
  private final TreeMap<NodeId, Request> pendingRequests = new TreeMap<>();

  private long confirmedIndex;
  private @Nullable AppliedPosition confirmed;

  private long peerConfirmedFrom;
  private long peerConfirmedIndex;
  private boolean unresolvedMismatch;
  private @Nullable Divergence tolerated;

  /** The last position that the current round covers, or null if no round is in progress. */
  private @Nullable AppliedPosition target;

  private long deadlineNanos = Long.MAX_VALUE;
  private long askAllNanos;
  private boolean congested;

  /**
   * Creates an instance that verifies the results of the given replica.
   *
   * @param version the highest version that the replica's state machine supports
   */
  public MajorityResultChecker(
      NodeId self,
      int version,
      ResultHashHistory history,
      BiConsumer<NodeId, VerificationMessage> send) {
    this.self = self;
    this.version = version;
    this.history = history;
    this.send = send;
  }

  /** Returns the index up to which this replica's results are confirmed to be correct. */
  public long confirmedIndex() {
    return confirmedIndex;
  }

  /**
   * Returns the log position up to which the last successful verification round confirmed the
   * results, or null if there is none.
   */
  public @Nullable AppliedPosition confirmed() {
    return confirmed;
  }

  /**
   * Returns the last index at which at least one other replica confirmed this replica's results.
   */
  public long peerConfirmedIndex() {
    return peerConfirmedIndex;
  }

  /** Limits a checkpoint to the latest range of results that peers confirmed without a gap. */
  public ResultHashCheckpoint confirmedByPeers(ResultHashCheckpoint all) {
    return all.between(peerConfirmedFrom, peerConfirmedIndex);
  }

  /**
   * Returns true if a peer ever reported different results and then left the group before a
   * majority could decide which results were correct.
   */
  public boolean hadUnresolvedMismatch() {
    return unresolvedMismatch;
  }

  /**
   * Returns the majority's result hashes after this replica has diverged. They are persisted so
   * that the replay after a restart is checked against them.
   */
  public ResultHashCheckpoint checkpointOf(Diverged verdict) {
    return ResultHashCheckpoint.ofMajority(
        history, Objects.requireNonNull(target), version, verdict.difference());
  }

  /** Returns true while a verification round is in progress. */
  public boolean inRound() {
    return target != null;
  }

  /**
   * Handles a new connection. The peer may have restarted, so its results are requested again. Any
   * mismatch with this peer stays in effect until it responds, because a diverged replica could
   * otherwise become the leader or save a snapshot in the meantime.
   */
  public void onConnected(NodeId peer, boolean comparesResults) {
    pendingRequests.remove(peer);
    PeerVerificationState previous = verifications.remove(peer);
    if (comparesResults) {
      verifications.put(peer, new PeerVerificationState(previous));
    }
  }

  /** Handles the disconnection of a peer. */
  public void onDisconnected(NodeId peer) {
    PeerVerificationState verification = verifications.get(peer);
    if (verification != null) {
      verification.setReachable(false);
    }
  }

  /**
   * Returns a configuration that consists of this replica and all reachable peers that have result
   * verification enabled.
   */
  public Configuration reachable() {
    List<NodeId> nodes = new ArrayList<>(List.of(self));
    nodes.addAll(verifications.keySet().stream().filter(this::isReachable).toList());
    return Configuration.ofVoters(nodes);
  }

  /** Handles a verification message from a peer. */
  public void receive(NodeId from, VerificationMessage message, long nowNanos) {
    PeerVerificationState verification = verifications.get(from);
    if (verification == null) {
      return;
    }
    verification.setReachable(true);
    AppliedPosition end = target;
    if (message instanceof Request request) {
      pendingRequests.put(from, request);
      verification.overruled = false;
    } else if (message instanceof Response response
        && end != null
        && verification.expects(response)) {
      verification.onResponse(
          response.request(),
          history.compare(response.samples(), confirmedIndex),
          digestOf(end),
          response.version() == version ? response.digest() : StateDigest.NONE,
          nowNanos);
    }
  }

  /**
   * Responds to the pending verification requests for slots that this replica has applied.
   *
   * @return the lowest slot that a request still waits for
   */
  public long answerRequests() {
    long applied = history.last().slot();
    long awaited = Long.MAX_VALUE;
    for (NodeId peer : List.copyOf(pendingRequests.keySet())) {
      Request request = pendingRequests.get(peer);
      if (request != null && request.slot() <= applied) {
        pendingRequests.remove(peer);
        List<ResultHashSample> samples =
            history.sample(request.from(), request.to(), SAMPLES_PER_RESPONSE);
        StateDigest digest = history.digestAt(request.digestSlot());
        send.accept(peer, new Response(request, samples, version, digest));
      } else if (request != null) {
        awaited = Math.min(awaited, request.slot());
      }
    }
    return awaited;
  }

  /**
   * Marks results as confirmed without asking peers. This is safe for commands covered by a
   * snapshot, which were verified before it was written, and for replayed commands whose results
   * match those saved before the restart.
   */
  public void assumeCorrect(long replayedIndex) {
    long index = Math.max(replayedIndex, history.origin());
    if (index > confirmedIndex) {
      confirmedIndex = index;
      confirmed = null;
      target = null;
    }
  }

  /** Confirms all results so far, and ignores the peers that dispute them until those resume. */
  public void overrulePeers() {
    verifications.values().forEach(peer -> peer.overruled |= peer.difference() != null);
    assumeCorrect(history.last().index());
  }

  /** Returns a mismatch of the latest round after which the states were equal, or null. */
  public @Nullable Divergence tolerated() {
    return tolerated;
  }

  /** Slows the retries down, and suspends the timeouts of the peers, unless results differ. */
  public void setCongested(boolean congested) {
    this.congested = congested;
  }

  /** Starts a round that verifies all commands applied so far. */
  public void startRound() {
    target = history.last();
    tolerated = null;
    askAllNanos = Long.MIN_VALUE;
    verifications.values().forEach(PeerVerificationState::reset);
  }

  /**
   * Makes the current round ask only the voters that confirmed the previous one, which halves its
   * messages. The others are asked as soon as one of these differs, disconnects or is late.
   */
  public void askMajorityFirst(long nowNanos) {
    askAllNanos = nowNanos + ASK_ALL_AFTER_NANOS;
  }

  /**
   * Sends or retries verification requests as needed, and returns the verdict based on the
   * responses received so far.
   *
   * @param isLeader whether this replica is the leader. A replica that appears to be the only voter
   *     trusts its own result only if it is the leader, because a follower may not know all voters
   *     yet
   * @param states compares the local state with that of a peer
   */
  public Verdict evaluate(
      Configuration voters,
      boolean isLeader,
      Function<NodeId, StateComparator.Outcome> states,
      long nowNanos) {
    deadlineNanos = Long.MAX_VALUE;
    AppliedPosition end = target;
    if (end == null) {
      return new Confirmed();
    }
    Map<NodeId, PeerVerificationState> voting = new TreeMap<>(verifications);
    voting.keySet().removeIf(peer -> !voters.isVoter(peer));
    if (!voters.quorumHolds(node -> node.equals(self) || voting.containsKey(node))
        || (voting.isEmpty() && !isLeader)) {
      return new NoMajority();
    }
    Request request = new Request(end.slot(), confirmedIndex, end.index(), digestOf(end).slot());
    boolean majoritySuffices =
        nowNanos < askAllNanos
            && voters.quorumHolds(node -> node.equals(self) || isLikelyToAgree(node));
    boolean mayWait =
        congested && voting.values().stream().allMatch(peer -> peer.difference() == null);
    voting.forEach((peer, verification) -> {
      if (majoritySuffices && verification.isSpare()) {
        deadlineNanos = Math.min(deadlineNanos, askAllNanos);
        return;
      }
      Request due = verification.poll(request, mayWait, nowNanos);
      if (due != null) {
        send.accept(peer, due);
      }
      deadlineNanos = Math.min(deadlineNanos, verification.deadlineNanos());
    });
    voting.values().removeIf(peer -> peer.overruled);
    Verdict verdict = tally(voters, voting);
    if (verdict instanceof UnresolvedMismatch) {
      compareStates(voting, states);
      verdict = tally(voters, voting);
    }
    if (verdict instanceof Confirmed) {
      if (voting.isEmpty()) {
        unresolvedMismatch |=
            verifications.values().stream().anyMatch(peer -> peer.difference() != null);
      } else if (voting.values().stream()
          .anyMatch(peer -> peer.state() == PeerVerificationState.State.AGREES)) {
        if (peerConfirmedIndex < confirmedIndex) {
          peerConfirmedFrom = confirmedIndex;
        }
        peerConfirmedIndex = end.index();
      }
      confirmedIndex = end.index();
      confirmed = end;
      target = null;
    }
    return verdict;
  }

  /** Evaluates the round by results alone. */
  Verdict evaluate(Configuration voters, boolean isLeader, long nowNanos) {
    return evaluate(voters, isLeader, peer -> StateComparator.Outcome.DIFFERENT, nowNanos);
  }

  private void compareStates(
      Map<NodeId, PeerVerificationState> voting, Function<NodeId, StateComparator.Outcome> states) {
    voting.forEach((peer, verification) -> {
      // A peer that no longer has the disputed results can still break the tie with its state.
      if (verification.state() == PeerVerificationState.State.COMPARING
          || verification.state() == PeerVerificationState.State.ABSTAINS) {
        Divergence difference = verification.difference();
        verification.onStatesCompared(states.apply(peer));
        if (difference != null && verification.difference() == null) {
          tolerated = difference;
        }
      }
    });
  }

  /** Returns the time at which {@link #evaluate} must repeat a request. */
  public long deadlineNanos() {
    return target == null ? Long.MAX_VALUE : deadlineNanos;
  }

  private Verdict tally(Configuration voters, Map<NodeId, PeerVerificationState> voting) {
    UnresolvedMismatch dispute = null;
    boolean awaited = false;
    List<Divergence> differences = new ArrayList<>();
    for (Map.Entry<NodeId, PeerVerificationState> each : voting.entrySet()) {
      Divergence difference = each.getValue().difference();
      awaited |= each.getValue().isAwaited();
      if (difference != null) {
        List<NodeId> others = agreeingOn(difference, voting);
        if (each.getValue().state() == PeerVerificationState.State.DIFFERS
            && voters.quorumHolds(others::contains)) {
          return new Diverged(others, difference);
        }
        dispute = new UnresolvedMismatch(each.getKey(), difference);
        differences.add(difference);
      }
    }
    // Once no more responses are expected, also count peers that have hashes for only part of the
    // range. Such a peer counts as agreeing only if its hashes cover every mismatch that other
    // peers reported.
    boolean countAbstentions = !awaited;
    if (voters.quorumHolds(
        node -> node.equals(self) || agrees(node, countAbstentions, differences))) {
      return new Confirmed();
    }
    if (dispute != null) {
      return dispute;
    }
    return awaited && voters.quorumHolds(node -> node.equals(self) || isReachable(node))
        ? new Waiting()
        : new NoMajority();
  }

  private static List<NodeId> agreeingOn(
      Divergence difference, Map<NodeId, PeerVerificationState> voting) {
    List<NodeId> peers = new ArrayList<>();
    voting.forEach((peer, verification) -> {
      Divergence theirs = verification.difference();
      if (verification.state() == PeerVerificationState.State.DIFFERS
          && theirs != null
          && theirs.matches(difference)) {
        peers.add(peer);
      }
    });
    return peers;
  }

  private boolean agrees(NodeId peer, boolean countAbstentions, List<Divergence> differences) {
    PeerVerificationState verification = verifications.get(peer);
    return verification != null
        && (verification.state() == PeerVerificationState.State.AGREES
            || (countAbstentions
                && verification.state() == PeerVerificationState.State.ABSTAINS
                && differences.stream().allMatch(verification::refutes)));
  }

  private boolean isLikelyToAgree(NodeId peer) {
    PeerVerificationState verification = verifications.get(peer);
    return verification != null && verification.isLikelyToAgree();
  }

  private boolean isReachable(NodeId peer) {
    PeerVerificationState verification = verifications.get(peer);
    return verification != null && verification.isReachable();
  }

  /**
   * Returns the state digest to compare in this verification round, or {@link StateDigest#NONE} if
   * the latest digest has already been confirmed.
   */
  private StateDigest digestOf(AppliedPosition end) {
    return end.digest().index() > confirmedIndex ? end.digest() : StateDigest.NONE;
  }
}
