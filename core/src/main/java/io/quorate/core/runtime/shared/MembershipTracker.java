// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.shared;

import io.quorate.api.NodeId;
import io.quorate.core.group.ChangeRequest;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupView;
import io.quorate.core.group.Member;
import io.quorate.core.group.MemberAddresses;
import io.quorate.core.group.MemberChange;
import io.quorate.core.identity.Membership;
import io.quorate.core.identity.Roster;
import io.quorate.core.log.DurableState;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.port.Transport;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.protocol.Seat;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the membership in the log. Connects to new members as soon as a change is logged, and
 * stores the membership in the data directory once the change is committed.
 */
public final class MembershipTracker {
  private final Membership members;
  private final Transport transport;
  private Configuration inForce = Configuration.UNKNOWN; // Guarded by this.

  private volatile Configuration latest;
  private List<Member> dialed = List.of(); // Guarded by this.

  /**
   * The stored and later member lists, while a restarted core may still report an earlier one.
   * Empty otherwise. Guarded by this.
   */
  private final List<List<Member>> upToDate = new ArrayList<>();

  /**
   * The stored addresses, if this replica started at another address than its stored one. They are
   * withheld from the transport, which keeps those from {@link MemberAddresses#atStart} until the
   * log changes them. Guarded by this.
   */
  private final Map<NodeId, String> beforeMove = new TreeMap<>();

  /**
   * Creates the tracker.
   *
   * @param seat supplies the voters until a configuration is found in the log or the data directory
   */
  public MembershipTracker(Membership members, Transport transport, Seat seat) {
    Configuration stored = members.configuration();
    this.latest = stored.members().isEmpty() ? Configuration.ofVoters(seat.members()) : stored;
    Member own = stored.member(seat.self());
    if (own != null && !own.address().isEmpty() && !own.isAt(seat.address())) {
      stored.members().forEach(member -> beforeMove.put(member.node(), member.address()));
    }
    this.members = members;
    this.transport = transport;
  }

  /**
   * Called before the core starts. Commit markers are not synced, so the core may return to a
   * configuration before the stored one. Its addresses may lead to no peer from which to catch up.
   */
  public synchronized void restore(DurableState state) {
    for (Entry entry : state.configurations()) {
      members.onFoundInLog(entry.slot(), Configuration.decode(entry.body()));
    }
    if (members.isNew() && state.snapshot() != null) {
      // Without a members file, the snapshot's members would refuse their successors.
      committedConfigurations(state).forEach(this::onApplied);
    }
    long slot = members.configurationSlot();
    SnapshotRef snapshot = state.snapshot();
    if (slot > (snapshot == null ? 0 : snapshot.slot())) {
      upToDate.add(members.configuration().members());
      for (Entry entry : state.configurations()) {
        if (entry.slot() > slot) {
          upToDate.add(Configuration.decode(entry.body()).members());
        }
      }
    }
  }

  /** A leader logs a configuration only after it has committed the previous one. */
  private static List<Entry> committedConfigurations(DurableState state) {
    List<Entry> all = state.configurations();
    boolean hasCommitSlot = state.headCertain() && state.committed() <= state.head().slot();
    return all.isEmpty() || (hasCommitSlot && all.getLast().slot() <= state.committed())
        ? all
        : all.subList(0, all.size() - 1);
  }

  /** Returns the latest configuration, committed or not. Never blocks. */
  public Configuration latest() {
    return latest;
  }

  /** Records the latest configuration, committed or not. Called by the replica loop. */
  public void setLatestConfiguration(Configuration next) {
    members.setLatestConfiguration(next);
    synchronized (this) {
      inForce = next;
      if (upToDate.contains(next.members())) {
        upToDate.clear();
      }
    }
    if (!next.members().isEmpty()) {
      latest = next;
    }
    connect();
  }

  /**
   * Stores the configuration of an applied entry, if it has one. Called by the apply loop; may
   * block on disk I/O.
   */
  public void onApplied(Entry entry) {
    if (entry.kind() == EntryKind.CONFIGURATION) {

      onCommitted(entry.slot(), entry.body());
    }
  }

  /** Stores the configuration of an installed snapshot, if it has one. */
  public void onSnapshotInstalled(SnapshotRef snapshot) {
    onCommitted(snapshot.slot(), snapshot.configuration());
  }

  private void onCommitted(long slot, byte[] configuration) {
    if (configuration.length > 0
        && members.onCommitted(slot, Configuration.decode(configuration))) {
      Configuration committed = members.configuration();
      synchronized (this) {
        upToDate.clear();
        beforeMove.keySet().removeIf(node -> !isFromBeforeMove(committed.member(node)));
      }
      connect();
    }
  }

  /** Closes the connections to the matching peers, so that they repeat their handshakes. */
  public synchronized void reconnect(Predicate<NodeId> peers) {
    connectExcept(peers);
    connect();
  }

  /** Dials the peers again whose names may have passed to another directory. */
  public void reconnectChangedPeers() {
    List<NodeId> changed = members.takeReconnects();
    if (!changed.isEmpty()) {
      reconnect(changed::contains);
    }
  }

  /** Connects to the members of both the latest and the last committed configuration. */
  private void connect() {
    connectExcept(peer -> false);
  }

  /** Updates the transport if a handshake has reinstated an address. */
  public synchronized void onHandshake() {
    if (!wantedMembers().equals(dialed)) {
      connect();
    }
  }

  private synchronized void connectExcept(Predicate<NodeId> skipped) {
    if (inForce.members().isEmpty()) {
      return; // A joining replica has no configuration yet, so keep its existing connections.
    }
    dialed = wantedMembers().stream().filter(member -> !skipped.test(member.node())).toList();
    transport.members(dialed);
  }

  private List<Member> wantedMembers() {
    TreeMap<NodeId, Member> wanted = new TreeMap<>();
    members.configuration().members().forEach(member -> wanted.put(member.node(), member));
    for (Member member : inForce.members()) {
      if (upToDate.isEmpty() || !wanted.containsKey(member.node())) {
        wanted.put(member.node(), member);
      }
    }
    return wanted.values().stream()
        .map(member -> isFromBeforeMove(member) ? member.at("") : members.withUsableAddress(member))
        .toList();
  }

  private boolean isFromBeforeMove(@Nullable Member member) {
    return member != null && member.address().equals(beforeMove.get(member.node()));
  }

  /**
   * Returns true if a timeout could make this replica lead on its own, with a log from before it
   * joined.
   */
  public boolean mustNotTimeOut(long lastSlot) {
    return members.isOtherHolderOnlyVoter(latest, lastSlot);
  }

  /** Answers a membership query. */
  public void handleQuery(ReplySink sink, long tag) {
    GroupView known = members.view();
    if (known.configuration().members().isEmpty()) {
      sink.refused(
          tag,
          Refusal.of(
              RefusalCode.UNSUPPORTED, "this replica has no membership information for its group"));
    } else {
      Configuration usable = members.withoutRetiredAddresses(known.configuration());
      sink.done(tag, 0, 0, new GroupView(known.slot(), usable).encode());
    }
    sink.flush();
  }

  /**
   * Refuses a removal after which the quorum needs a voter without a record, even if it is forced.
   * The leader could never commit that record, so the voter's return would not end the outage.
   */
  public @Nullable Refusal refusalIfUnrecoverable(AdminCommand command) {
    if (!(command instanceof AdminCommand.ChangeMembers(ChangeRequest request)
        && request.change() instanceof MemberChange.Remove(NodeId removed))) {
      return null;
    }
    Roster roster = members.roster();
    List<NodeId> remaining =
        roster.members().voters().stream().filter(voter -> !voter.equals(removed)).toList();
    List<NodeId> vacant = remaining.stream().filter(roster::isVacant).toList();
    return vacant.isEmpty() || 2 * vacant.size() < remaining.size()
        ? null
        : Refusal.of(
            RefusalCode.UNSUPPORTED,
            ("without %s, the quorum would need %s, which a backend switch has skipped. Start or"
                    + " remove that member first")
                .formatted(removed, vacant.getFirst()));
  }

  /** Gives a change that was based on {@link #handleQuery} the addresses that the log has. */
  public AdminCommand withLoggedAddresses(AdminCommand command) {
    Configuration logged = members.configuration();
    if (command instanceof AdminCommand.ChangeMembers(ChangeRequest request)
        && members.withoutRetiredAddresses(logged).equals(request.from())) {
      return new AdminCommand.ChangeMembers(
          new ChangeRequest(request.change(), logged, request.forced()));
    }
    return command;
  }
}
