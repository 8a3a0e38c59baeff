// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.time;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.RoleChange;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * A replica's estimate of consensus time. All threads of the replica share one instance, so the
 * time is monotonic across threads.
 *
 * <p>It starts from the last entry and advances with the monotonic clock. A wall clock moves it
 * only if a majority agrees: at once on a follower, and gradually on a leader. Rule: Take the time
 * from a majority.
 */
public final class ConsensusClock {
  /** A group that is behind the majority's time by at most this much catches up gradually. */
  public static final long LAG_MAX_NANOS = 5_000_000_000L;

  /** The entries with which a group is created have a time close to zero. */
  private static final long UNSET_BELOW_NANOS = 1_000_000_000;

  private static final long VOTE_INTERVAL_NANOS = 100_000_000;

  /** The clocks that vote. Only the replica loop calls these methods. */
  public interface Voters {
    /** Returns the voters, or null if every clock that is heard has a vote, as with S3. */
    @Nullable List<NodeId> replicas();

    /** Returns the object store's time at the given moment, if there is a store that reports it. */
    OptionalLong storeNanos(long monotonicNanos);
  }

  private final NodeId self;
  private final Voters voters;
  private final long toleranceNanos;
  private final PeerClocks peers = new PeerClocks();
  private final SlewingClock time;

  /** The wall clock without its jumps since the start. */
  private final SlewingClock steadyWall;

  /**
   * How far the last leader is behind {@link #time}, or 0 on a leader. Delayed readings can cause a
   * lag even if all clocks are right, and catching up at once would shorten the running timers.
   */
  private long leaderLagNanos;

  /** The time that {@link #time} approaches, as an offset from the monotonic clock. */
  private OptionalLong targetOffset = OptionalLong.empty();

  /** The unconfirmed time with which this replica would start to lead, also as an offset. */
  private OptionalLong takeoverOffset = OptionalLong.empty();

  private boolean isSet;
  private boolean hasOtherVoters;
  private boolean agreed;
  private volatile boolean leading;
  private long ledEpoch = -1;

  /** Later queries and commands must not see an earlier time. */
  private long lastQueryNanos;

  private long nextVoteNanos = Long.MIN_VALUE;

  /**
   * Creates a clock.
   *
   * @param lastEntryNanos the time of the last entry or snapshot, or 0 if there is none
   * @param toleranceNanos the largest difference between two clocks that agree
   * @param expectsPeers whether other replicas are known to run, although none was heard yet
   */
  public ConsensusClock(
      NodeId self,
      Voters voters,
      long toleranceNanos,
      long lastEntryNanos,
      boolean expectsPeers,
      Now now) {
    this.self = self;
    this.voters = voters;
    this.toleranceNanos = toleranceNanos;
    this.hasOtherVoters = expectsPeers;
    time = new SlewingClock(0, now.monotonicNanos());
    steadyWall = new SlewingClock(now.wallNanos(), now.monotonicNanos());
    advanceTo(lastEntryNanos);
  }

  /**
   * Returns the estimated consensus time. A replica that knows no time yet returns its wall clock.
   *
   * @param minNanos the consensus time of the applied state
   */
  public synchronized long timeNanos(Now reading, long minNanos) {
    long timeNanos = withLeaderLag(advance(reading, minNanos), minNanos);
    if (!isSet) {
      return reading.wallNanos();
    }
    lastQueryNanos = timeNanos;
    return timeNanos;
  }

  /** Returns the reading to send to a peer. */
  public synchronized ClockReading readingForPeer(Now reading, boolean mayOvertake) {
    long timeNanos = advance(reading, 0);
    long consensusNanos = leading ? timeNanos : ClockReading.NOT_LEADING;
    var own = new ClockReading(ownVote(reading, timeNanos), consensusNanos, mayOvertake);
    peers.recordIfLeading(own, reading.monotonicNanos());
    return own;
  }

  /** Records a peer's reading. It counts from the next turn of the replica loop. */
  public synchronized void onReading(NodeId peer, ClockReading theirs, long monotonicNanos) {
    peers.record(peer, theirs, monotonicNanos);
    nextVoteNanos = Long.MIN_VALUE;
  }

  /**
   * Returns the clock reading for a turn of the protocol core, with its wall-clock time replaced by
   * consensus time. Only this method lets the time jump, so it cannot do so between a leader's
   * first entry and {@link #endTurn}.
   */
  public synchronized Now beginTurn(Now reading, long minNanos, RoleChange role) {
    long nowNanos = reading.monotonicNanos();
    long timeNanos = advance(reading, minNanos);
    // An unconfirmed time must not outlast the store's first response, which can create the group.
    boolean unconfirmed = takeoverOffset.isPresent() && role.epoch() != ledEpoch;
    if (nowNanos >= nextVoteNanos || unconfirmed || role.role() == Role.CANDIDATE) {
      nextVoteNanos = nowNanos + VOTE_INTERVAL_NANOS;
      vote(ownVote(reading, timeNanos), timeNanos, role.leader(), nowNanos);
    }
    // Sessions and locks measure durations within an epoch. Rule: Never jump within an epoch.
    if (role.epoch() != ledEpoch) {
      if (takeoverOffset.isPresent()) {
        timeNanos = Math.max(timeNanos, takeoverOffset.getAsLong() + nowNanos);
      } else if (targetOffset.isPresent()) {
        timeNanos = advanceTo(targetOffset.getAsLong() + nowNanos);
      }
      leaderLagNanos = peers.leaderLagNanos(timeNanos, nowNanos);
      timeNanos = withLeaderLag(timeNanos, minNanos);
    }
    return timeNanos == reading.wallNanos() ? reading : new Now(nowNanos, timeNanos);
  }

  /** Keeps the time of a turn if the replica became the leader in it. */
  public synchronized void endTurn(Now turn, RoleChange role) {
    leading = role.role() == Role.LEADER;
    if (leading && role.epoch() != ledEpoch) {
      ledEpoch = role.epoch();
      steadyWall.advanceTo(time.timeNanos()); // The lag must not lower this replica's vote.
      time.setBack(leaderLagNanos);
      leaderLagNanos = 0;
      time.advanceTo(turn.wallNanos());
      isSet = true;
    }
  }

  /** Returns true if the readings for peers contain consensus time. */
  public boolean isLeading() {
    return leading;
  }

  /** Returns false if there are several clocks, and no majority of them is known to agree. */
  public synchronized boolean clocksAgree() {
    return agreed;
  }

  /** Returns how far the time of a turn is behind that of the majority, or 0 if none agrees. */
  public synchronized long lagNanos(Now turn) {
    return agreed && targetOffset.isPresent()
        ? targetOffset.getAsLong() + turn.monotonicNanos() - turn.wallNanos()
        : 0;
  }

  private long advance(Now reading, long minNanos) {
    long nowNanos = reading.monotonicNanos();
    steadyWall.slewTowards(reading.wallNanos(), nowNanos);
    if (targetOffset.isPresent()) {
      time.slewTowards(targetOffset.getAsLong() + nowNanos, nowNanos);
    } else {
      time.run(nowNanos);
    }
    return advanceTo(Math.max(minNanos, lastQueryNanos));
  }

  private long withLeaderLag(long timeNanos, long minNanos) {
    return Math.max(timeNanos - leaderLagNanos, Math.max(minNanos, lastQueryNanos));
  }

  private long advanceTo(long minNanos) {
    isSet |= minNanos >= UNSET_BELOW_NANOS;
    return time.advanceTo(minNanos);
  }

  /**
   * Returns the wall clock, unless it has jumped ahead of consensus time since the start. One
   * faulty time server can move all clocks at once, and consensus time could not move back.
   */
  private long ownVote(Now reading, long timeNanos) {
    return Math.min(reading.wallNanos(), Math.max(steadyWall.timeNanos(), timeNanos));
  }

  private void vote(long ownNanos, long timeNanos, @Nullable NodeId leader, long nowNanos) {
    List<NodeId> replicas = voters.replicas();
    LongStream.Builder known = LongStream.builder();
    if (replicas == null || replicas.contains(self)) {
      known.add(ownNanos);
    }
    peers.addVotes(known, peer -> replicas == null || replicas.contains(peer), nowNanos);
    voters.storeNanos(nowNanos).ifPresent(known);
    long[] votes = known.build().toArray();
    int count = replicas == null ? votes.length : replicas.size();
    boolean alone = count == 1 && (replicas == null || replicas.contains(self));
    hasOtherVoters |= !alone && votes.length > 1;

    // A wrong clock must not win just by outliving the others.
    OptionalLong target =
        alone && hasOtherVoters
            ? OptionalLong.empty()
            : MajorityTime.find(votes, count, toleranceNanos, timeNanos);
    agreed = alone || target.isPresent();
    OptionalLong takeover = OptionalLong.empty();
    if (alone) {
      takeover = target; // Other replicas may still connect before this one leads.
    } else if (target.isEmpty() && !isSet) {
      // A time that is behind can be corrected later, but one that is ahead cannot.
      takeover = OptionalLong.of(LongStream.of(votes).min().orElse(ownNanos));
    } else if (target.isEmpty() && leader != null) {
      target = peers.consensusTime(leader, nowNanos);
    }
    targetOffset = offset(target, nowNanos);
    takeoverOffset = offset(takeover, nowNanos);
  }

  private static OptionalLong offset(OptionalLong time, long nowNanos) {
    return time.isPresent() ? OptionalLong.of(time.getAsLong() - nowNanos) : time;
  }
}
