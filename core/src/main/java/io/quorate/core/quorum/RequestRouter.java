// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.quorum;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.api.Role;
import io.quorate.core.group.Configuration;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.core.protocol.ServingView;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Routes the runtime's requests for one replica. On the leader, they go to {@link
 * LeaderCoordinator}. On other replicas, reads are forwarded to the leader and other requests are
 * rejected with a leader hint.
 */
public final class RequestRouter {
  private final String backend;
  private final boolean leaseReads;
  private final ReplicaLog log;
  private final VolatileState state;
  private final ForwardedReads reads;
  private @Nullable LeaderCoordinator<?> leader;
  private @Nullable Configuration announced;

  /**
   * Creates a router for a replica that is not yet the leader.
   *
   * @param backend the name of the protocol's configuration section
   */
  public RequestRouter(
      String backend,
      boolean leaseReads,
      ReplicaLog log,
      VolatileState state,
      ForwardedReads reads) {
    this.backend = backend;
    this.leaseReads = leaseReads;
    this.log = log;
    this.state = state;
    this.reads = reads;
  }

  /**
   * Starts routing requests to the given coordinator after this replica becomes the leader. Reads
   * that were waiting for the previous leader are rejected.
   */
  public void becomeLeader(LeaderCoordinator<?> coordinator, Effects out) {
    reads.rejectAll(
        Refusal.of(
            RefusalCode.NOT_READY, "this replica has just become the leader; retry the read"),
        out);
    leader = coordinator;
    coordinator.followers().serving(state.serving());
  }

  /**
   * Stops routing requests to the leader coordinator, if there is one, and completes or rejects its
   * pending requests.
   */
  public void stepDown(Effects out) {
    if (leader != null) {
      leader.onStepDown(out);
      leader = null;
    }
  }

  /**
   * Restores the normal heartbeat interval if this replica is an idle leader and the event
   * represents new activity. Acknowledgements and completions of earlier work do not count as
   * activity.
   */
  public void wake(Event event, Predicate<ProtocolMessage> isAcknowledgement, Now now) {
    if (leader == null) {
      return;
    }
    boolean active =
        switch (event) {
          case Event.Tick tick -> false;
          case Event.Persisted persisted -> false;
          case Event.Applied applied -> false;
          case Event.SnapshotSaved saved -> false;
          case Event.Received received -> !isAcknowledgement.test(received.message());
          default -> true;
        };
    if (active) {
      leader.heartbeats().wake(now);
    }
  }

  /** Proposes a batch of commands if this replica is the leader, and rejects it otherwise. */
  public void onSubmitted(Event.Submitted submitted, Now now, Effects out) {
    if (leader == null) {
      out.reject(submitted.proposal(), Refusal.notLeader(state.leader()));
    } else {
      leader.onSubmitted(submitted.proposal(), now, out);
    }
  }

  /**
   * Handles a read request. The leader serves it after confirming its leadership. A follower asks
   * the leader for a read index, unless the read allows bounded staleness.
   */
  public void onRead(Event.ReadRequested read, Now now, Effects out) {
    ReadConsistency consistency = read.consistency();
    if (consistency instanceof ReadConsistency.Lease && !leaseReads) {
      String reason =
          "lease reads are disabled; set quorate."
              + backend
              + ".lease-reads to true to enable them";
      out.rejectRead(read.readId(), Refusal.of(RefusalCode.UNSUPPORTED, reason));
    } else if (leader != null) {
      leader.heartbeats().onRead(read.readId(), consistency, now, out);
    } else {
      long staleNanos = state.staleNanos(now.monotonicNanos());
      reads.onRead(read.readId(), consistency, state.leader(), log.commit(), staleNanos, now, out);
    }
  }

  /** Completes forwarded reads with the leader's reply. An outdated reply is traced and ignored. */
  public void onReadReply(
      NodeId from, String messageName, long requestId, long slot, Now now, Effects out) {
    reads.onReply(from, messageName, requestId, slot, now, out);
  }

  /** Passes a ping on. Its target replies only if it could help a new leader to commit. */
  public void onPing(NodeId from, IndirectPing ping, boolean diskStalled, Effects out) {
    boolean healthy = !diskStalled && !state.diskFull() && state.role() != Role.RECOVERING;
    NodeId to =
        switch (ping.hop()) {
          case LEADER_TO_RELAY ->
              log.configurations().current().has(ping.target()) ? ping.target() : null;
          case RELAY_TO_TARGET -> healthy ? from : null;
          case TARGET_TO_RELAY -> state.leader();
          case RELAY_TO_LEADER -> {
            if (leader != null) {
              leader.probe().onReached(from, ping.target());
            }
            yield null;
          }
        };
    if (to != null && !to.equals(state.self())) {
      out.send(new Outgoing(to, ping.next()));
    }
  }

  /** Starts executing an admin request, or rejects it. */
  public void onAdmin(Event.Admin admin, Now now, Effects out) {
    long id = admin.requestId();
    switch (admin.command()) {
      case AdminCommand.TransferLeadership transfer -> {
        if (leader == null) {
          out.adminDone(id, Refusal.notLeader(state.leader()));
        } else {
          leader.onTransfer(id, transfer.target(), now, out);
        }
      }
      case AdminCommand.ChangeMembers change -> {
        if (leader == null) {
          out.adminDone(id, Refusal.notLeader(state.leader()));
        } else {
          leader.onChangeMembers(id, change.request(), now, out);
        }
      }
      // A clean shutdown does not change the membership, so there is nothing to do.
      case AdminCommand.Leave leave -> out.adminDone(id, null);
      case AdminCommand.TakeSnapshot snapshot ->
          out.adminDone(
              id,
              Refusal.of(
                  RefusalCode.UNSUPPORTED,
                  "the consensus protocol does not handle snapshot requests"));
    }
  }

  /** Returns the time at which {@link #tick} is due. */
  public long deadlineNanos() {
    return reads.deadlineNanos();
  }

  /** Retries or times out forwarded reads. */
  public void tick(Now now, Effects out) {
    if (now.monotonicNanos() >= reads.deadlineNanos()) {
      reads.tick(state.leader(), now, out);
    }
  }

  /** Reports the members to the runtime if they have changed. */
  // Compare references, because this check runs after every protocol step and must be cheap. At
  // worst, the same members are reported twice.
  @SuppressWarnings("ReferenceEquality")
  public void announceMembers(Configuration members, Effects out) {
    if (members != announced) {
      announced = members;
      out.members(members);
    }
  }

  /** Returns true if this replica is the leader and new proposals should be delayed. */
  public boolean isSaturated(Now now) {
    return leader != null && leader.isSaturated(now);
  }

  /**
   * Returns an error message if this replica is the leader and cannot commit because too many disks
   * are full, or an empty string otherwise.
   */
  public String diskFullReason() {
    return leader == null ? "" : leader.followers().diskFullReason(state.diskFull());
  }

  /**
   * Builds the replica's status, adding the diagnostics that all protocols share to {@code
   * details}.
   */
  public ReplicaStatus status(
      String phase,
      String reason,
      SortedMap<String, String> details,
      AdaptiveTimeout timeout,
      Now now) {
    timeout.addDetails(details, now);
    if (!log.faulty().isEmpty() || log.faulty().repaired() > 0) {
      details.put("faulty_slots", Integer.toString(log.faulty().size()));
      details.put("repaired_slots", Long.toString(log.faulty().repaired()));
    }
    return new ReplicaStatus(
        state.self(),
        state.role(),
        phase,
        log.epoch(),
        state.leader(),
        reason,
        log.base().slot() + 1,
        log.last(),
        log.durable(),
        log.commit(),
        leader == null ? List.of() : leader.followers().status(now),
        Collections.unmodifiableSortedMap(details));
  }

  /** Implements the shared part of {@link io.quorate.core.protocol.ReplicaCore#isIdle}. */
  public boolean isIdle(Predicate<NodeId> reachable) {
    NodeId known = state.leader();
    // A Paxos acceptor may keep undecided entries of an old ballot beyond the leader's log.
    return (leader == null || log.commit() == log.last())
        && log.durable() == log.last()
        && log.faulty().isEmpty()
        && !state.diskFull()
        && reads.deadlineNanos() == Long.MAX_VALUE
        && (leader != null ? leader.isIdle(reachable) : known != null && reachable.test(known));
  }

  /** Implements {@link io.quorate.core.protocol.ReplicaCore#roundTripNanos}. */
  public long roundTripNanos(NodeId follower) {
    return leader == null ? 0 : leader.heartbeats().roundTripNanos(follower);
  }

  /** Restarts the leader's timeouts for a sleeping follower. */
  public void onPeerAlive(NodeId peer, long atNanos) {
    if (leader != null) {
      leader.heartbeats().onPeerAlive(peer, atNanos);
    }
  }

  /** Implements {@link io.quorate.core.protocol.ReplicaCore#onServingChanged}. */
  public void onServingChanged(ServingView view) {
    state.serving(view);
    if (leader != null) {
      leader.followers().serving(view);
    }
  }
}
