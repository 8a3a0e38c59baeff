// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.protocol.replication;

import io.quorate.api.NodeId;
import io.quorate.core.check.Check;
import io.quorate.core.group.Configuration;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Entry;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.Trace;
import io.quorate.core.quorum.FollowerTracker;
import io.quorate.core.quorum.HeartbeatScheduler;
import io.quorate.core.quorum.LeaderCoordinator;
import io.quorate.core.quorum.LogReadIdGenerator;
import io.quorate.core.quorum.SnapshotTransfer;
import io.quorate.raft.RaftConfig;
import io.quorate.raft.message.RaftMessage.AppendEntries;
import io.quorate.raft.message.RaftMessage.AppendOk;
import io.quorate.raft.message.RaftMessage.AppendReject;
import io.quorate.raft.message.RaftMessage.InstallSnapshot;
import io.quorate.raft.protocol.log.RaftLog;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The leader's side of AppendEntries (§5.3), for one term. It sends each follower its missing
 * entries as fast as flow control allows, without waiting for the leader's own disk.
 */
public final class Replicator {
  private final RaftConfig config;
  private final RaftLog log;
  private final FollowerTracker<Progress> followers;
  private final HeartbeatScheduler heartbeats;
  private final LogReadIdGenerator readIds;
  private @Nullable AppendEntries lastBuilt;

  /** Creates a replicator that has no followers until {@link #updateFollowers} is called. */
  public Replicator(
      RaftConfig config,
      RaftLog log,
      LeaderCoordinator<Progress> coordinator,
      LogReadIdGenerator readIds) {
    this.config = config;
    this.log = log;
    this.followers = coordinator.followers();
    this.heartbeats = coordinator.heartbeats();
    this.readIds = readIds;
  }

  /** Updates the set of followers to match the given configuration. */
  public void updateFollowers(Configuration members, Now now) {
    followers.update(members, node -> new Progress(node, log.last() + 1, now, config.pipeline()));
  }

  /**
   * Skips probing for the followers that just voted for this leader, which are reachable and
   * probably have the same log. This saves a round trip and an fsync for the first commands. A
   * follower with a different log rejects the first append, and the leader then falls back to
   * probing.
   */
  public void skipProbing(List<NodeId> grantingVoters) {
    for (Progress follower : followers.all()) {
      if (grantingVoters.contains(follower.node())) {
        follower.skipProbing();
      }
    }
  }

  /** Sends new entries to all followers, subject to flow control. */
  public void replicate(Now now, Effects out) {
    for (int i = 0; i < followers.all().size(); i++) {
      replicateTo(followers.all().get(i), now, out);
    }
  }

  private void replicateTo(Progress follower, Now now, Effects out) {
    if (followers.isPaused(follower)) {
      return;
    }
    while (follower.canSend() && follower.next() <= log.last()) {
      long from = follower.next();
      if (from - 1 < log.base().slot()) {
        startSnapshot(follower, now, out);
        return;
      }
      if (from < log.window().firstSlot()) {
        // A damaged entry cannot be sent until it has been repaired.
        if (log.faulty().at(from) == null) {
          startLoad(follower, out);
        }
        return;
      }
      send(follower, buildAppendFrom(from, now), out);
    }
  }

  private static void send(Progress follower, AppendEntries message, Effects out) {
    long sizeBytes = 0;
    for (int i = 0; i < message.entries().size(); i++) {
      sizeBytes += message.entries().get(i).sizeBytes();
    }
    out.send(new Outgoing(follower.node(), message));
    follower.recordSent(message.throughSlot(), sizeBytes);
  }

  /**
   * Builds an AppendEntries. Followers at the same slot share one instance, so it is encoded only
   * once.
   */
  private AppendEntries buildAppendFrom(long from, Now now) {
    AppendEntries built = lastBuilt;
    if (built != null
        && built.prevSlot() == from - 1
        && built.commit() == log.commit()
        && built.round() == heartbeats.round()
        && built.throughSlot() == log.last()
        && built.quorumAgeNanos() == heartbeats.quorumAgeNanos(now)) {
      return built;
    }
    List<Entry> entries = log.read(from, log.last(), config.pipeline().appendBytesMax());
    Check.that(!entries.isEmpty(), "slot %s is not in the in-memory log window", from);
    AppendEntries message = newAppendWithEntries(entries, now);
    lastBuilt = message;
    return message;
  }

  private AppendEntries newAppendWithEntries(List<Entry> entries, Now now) {
    Entry first = entries.get(0);
    return newAppendEntries(first.slot() - 1, first.parentHash(), 0, 0, entries, now);
  }

  private AppendEntries newAppendEntries(
      long prevSlot,
      @Nullable ChainHash prevHash,
      long echoedRound,
      long pauseNanos,
      List<Entry> entries,
      Now now) {
    return new AppendEntries(
        log.term(),
        prevSlot,
        log.has(prevSlot) ? log.termAt(prevSlot) : 0,
        prevHash,
        log.commit(),
        heartbeats.round(),
        heartbeats.quorumAgeNanos(now),
        echoedRound,
        pauseNanos,
        entries);
  }

  /**
   * Sends an empty AppendEntries to every follower. This heartbeat carries the commit slot and the
   * heartbeat round. The follower also uses it to check for missing entries, so it must be sent
   * after any queued entries. If many bytes are in flight, an additional heartbeat without that
   * check is sent ahead of them.
   *
   * @param pauseNanos the extra delay before the next heartbeat
   */
  public void sendHeartbeats(long pauseNanos, Now now, Effects out) {
    for (int i = 0; i < followers.all().size(); i++) {
      Progress follower = followers.all().get(i);
      boolean compacted = follower.next() - 1 < log.base().slot();
      // If the log was compacted past a transfer, for example while the follower was down, the
      // follower needs the newer snapshot anyway, so the transfer is replaced.
      SnapshotRef sending = follower.snapshot();
      boolean start = sending == null ? compacted : sending.slot() < log.base().slot();
      if (start && !followers.isPaused(follower)) {
        startSnapshot(follower, now, out);
      }
      // If the follower needs a snapshot, use prevSlot 0 so that the heartbeat passes its log
      // consistency check.
      boolean needsSnapshot = follower.mode() == Progress.Mode.SNAPSHOT || compacted;
      long prev = needsSnapshot ? 0 : follower.next() - 1;
      ChainHash hash = prev == 0 ? ChainHash.ROOT : log.hashAt(prev);
      if (prev > 0 && follower.isCongested()) {
        out.send(
            new Outgoing(
                follower.node(), newAppendEntries(0, ChainHash.ROOT, 0, 0, List.of(), now)));
      }
      AppendEntries heartbeat =
          newAppendEntries(prev, hash, follower.round(), pauseNanos, List.of(), now);
      out.send(new Outgoing(follower.node(), heartbeat));
    }
  }

  /** Advances the follower's matchIndex and sends it further entries. */
  public void onAppendOk(Progress follower, AppendOk ok, Now now, Effects out) {
    // In this term, a follower can acknowledge only entries that this leader sent, and a leader
    // never truncates its log.
    Check.that(
        ok.match() <= log.last(),
        "the follower's match index %s exceeds the leader's last slot %s",
        ok.match(),
        log.last());
    follower.recordContact(now);
    follower.recordHeartbeatAck(ok.round());
    follower.countAckTowardsQuorum(ok.match(), ok.votesLost());
    SnapshotRef sending = follower.snapshot();
    if (sending != null) {
      follower.acknowledge(ok.match());
      if (follower.match() >= log.base().slot()) {
        follower.becomeProbe(follower.match() + 1);
      } else if (follower.match() >= sending.slot()) {
        // Send a newer snapshot. The log was compacted past the previous one while the follower was
        // unresponsive.
        startSnapshot(follower, now, out);
      }
    }
    follower.acknowledge(ok.match());
    replicateTo(follower, now, out);
  }

  /** Lowers the follower's nextIndex and retries after a failed consistency check (§5.3). */
  public void onAppendReject(Progress follower, AppendReject reject, Now now, Effects out) {
    follower.recordContact(now);
    follower.recordHeartbeatAck(reject.round());
    boolean stale =
        reject.prevSlot() <= follower.match()
            || switch (follower.mode()) {
              case PROBE -> reject.prevSlot() != follower.next() - 1;
              case REPLICATE -> reject.prevSlot() >= follower.next();
              case SNAPSHOT -> true;
            };
    if (stale) {
      out.trace(
          new Trace.Ignored(
              follower.node(),
              reject.name(),
              "the rejection at slot " + reject.prevSlot() + " refers to an outdated request"));
      return;
    }
    // Move nextIndex back further if the leader's entry at the hinted slot has a later term than
    // the follower's.
    long possibleMatch =
        reject.hintSlot() < log.base().slot()
            ? reject.hintSlot()
            : log.lastSlotWithTermAtMost(reject.hintSlot(), reject.hintTerm());
    follower.becomeProbe(Math.min(reject.prevSlot(), possibleMatch + 1));
    out.trace(
        new Trace.Noted(
            "raft §5.3 conflict",
            follower.node()
                + " has a log mismatch at slot "
                + reject.prevSlot()
                + "; retrying after slot "
                + (follower.next() - 1)));
    if (follower.next() <= log.last()) {
      replicateTo(follower, now, out);
    }
  }

  private void startLoad(Progress follower, Effects out) {
    long lastIntactSlot = log.faulty().firstFrom(follower.next()) - 1;
    long through = Math.min(log.window().firstSlot() - 1, Math.min(log.written(), lastIntactSlot));
    Check.that(
        through >= follower.next(),
        "cannot replicate slot %s: the entry is neither in memory nor on disk",
        follower.next());
    long id = readIds.next();
    follower.setPendingLoad(id);
    out.load(id, follower.next(), through, config.pipeline().appendBytesMax());
  }

  /**
   * Sends loaded entries to a lagging follower. Returns false if the disk read was started by
   * another component.
   */
  public boolean onLoaded(long loadId, List<Entry> entries, Now now, Effects out) {
    for (Progress follower : followers.all()) {
      if (loadId != 0 && follower.isLoading(loadId)) {
        follower.setPendingLoad(0);
        if (!entries.isEmpty()
            && entries.get(0).slot() == follower.next()
            && follower.next() > log.base().slot()) {
          send(follower, newAppendWithEntries(entries, now), out);
        }
        if (!entries.isEmpty() || follower.next() - 1 < log.base().slot()) {
          replicateTo(follower, now, out);
        }
        return true;
      }
    }
    return false;
  }

  private void startSnapshot(Progress follower, Now now, Effects out) {
    SnapshotRef snapshot = log.snapshot();
    Check.that(
        snapshot != null && snapshot.slot() >= log.base().slot(),
        "the log is compacted up to slot %s, but no snapshot covers that slot",
        log.base().slot());
    if (snapshot == null) {
      return;
    }
    out.trace(
        new Trace.Noted(
            "raft §7 snapshot",
            follower.node() + " needs slot " + follower.next() + "; sending " + snapshot));
    follower.sendSnapshot(snapshot, config.snapshots().chunkBytes(), now, out);
  }

  /**
   * Sends the latest snapshot to a follower that cannot repair a damaged entry because a peer has
   * compacted it. The follower's match index is reset.
   */
  public void onSnapshotWanted(Progress follower, long slot, Now now, Effects out) {
    SnapshotRef snapshot = log.snapshot();
    if (follower.mode() != Progress.Mode.SNAPSHOT
        && snapshot != null
        && snapshot.slot() >= slot
        && log.base().slot() > 0) {
      follower.resetMatch();
      startSnapshot(follower, now, out);
    }
  }

  /**
   * Sends a snapshot chunk read from disk, or restarts the transfer if the snapshot was replaced.
   */
  public void onChunkRead(Event.SnapshotChunk chunk, Now now, Effects out) {
    NodeId to = chunk.to();
    Progress follower = followers.find(to);
    if (follower == null) {
      return;
    }
    SnapshotRef snapshot = chunk.snapshot();
    SnapshotTransfer.ChunkStatus read = follower.onChunkRead(chunk, now);
    if (read == SnapshotTransfer.ChunkStatus.NEXT) {
      out.send(
          new Outgoing(
              to, new InstallSnapshot(log.term(), snapshot, chunk.offset(), chunk.bytes())));
    } else if (read == SnapshotTransfer.ChunkStatus.GONE) {
      SnapshotRef newest = log.snapshot();
      out.trace(
          new Trace.Noted(
              "raft §7 snapshot",
              snapshot + " was deleted during the transfer; the newest snapshot is " + newest));
      if (newest != null && !newest.equals(snapshot)) {
        startSnapshot(follower, now, out);
      }
    }
  }
}
