// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.members;

import io.quorate.api.NodeId;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.Member;
import io.quorate.core.group.Part;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ServingView;
import io.quorate.s3.layout.MemberRegistration;
import io.quorate.s3.protocol.store.ReplicaContext;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * One replica's view of the membership. It contains the replicas that have registered in the
 * bucket. The members from the configuration file are included too until {@code member-timeout} has
 * passed, because they may be about to start. A replica without an address knows only those.
 */
public final class MembershipView {

  /** Bounds the delay of a takeover if the members that rank higher have failed unnoticed. */
  private static final int RANK_MAX = 3;

  /** A stored registration and its ETag. */
  record Entry(MemberRegistration registration, String etag) {}

  private final ReplicaContext context;
  private final long expiryNanos;
  private final long failureTimeoutNanos;
  private final TreeMap<NodeId, Entry> registered = new TreeMap<>();
  private final TreeSet<NodeId> contacted = new TreeSet<>();
  private final SilenceTracker silence = new SilenceTracker();

  /** The configured members that count although they have not registered yet. */
  private final TreeSet<NodeId> awaited;

  private List<NodeId> others;
  private ServingView serving = ServingView.EMPTY;
  private @Nullable Configuration reported;
  private long startNanos;
  private long fingerprint;

  /** Creates a view that contains only the configured members. */
  public MembershipView(ReplicaContext context) {
    this.context = context;
    this.expiryNanos = context.config().members().forgetAfter().toNanos();
    this.failureTimeoutNanos = context.config().timing().failureTimeout().toNanos();
    this.awaited = new TreeSet<>(context.members());
    this.others = context.members().stream().filter(node -> !node.equals(context.self())).toList();
  }

  /** Returns the other members in ascending order. */
  public List<NodeId> others() {
    return others;
  }

  /** Returns true if the node is a member other than this replica. */
  public boolean isPeer(NodeId node) {
    return others.contains(node);
  }

  /**
   * Returns this replica's position in the order in which followers try to replace a failed leader,
   * starting at 0. Members that did not respond to that leader are skipped. A replica that cannot
   * serve comes last.
   */
  public int rank(@Nullable NodeId leader) {
    if (!serving.canServe(context.self())) {
      return RANK_MAX + 1;
    }
    int rank = 0;
    for (NodeId other : others) {
      if (other.compareTo(context.self()) < 0
          && !other.equals(leader)
          && !silence.isSilent(other)) {
        rank++;
      }
    }
    return Math.min(rank, RANK_MAX);
  }

  /** Returns which members can serve clients. */
  public ServingView serving() {
    return serving;
  }

  /** Records which members can serve clients. */
  public void serving(ServingView view) {
    serving = view;
  }

  /** Returns the record of the members that do not respond. */
  public SilenceTracker silence() {
    return silence;
  }

  /** Returns a hash of all registrations for comparing member lists, or 0 if none has been seen. */
  public long fingerprint() {
    return fingerprint;
  }

  /** Records contact with a peer and returns true if this is the first contact. */
  boolean recordContact(NodeId node) {
    silence.onContact(node);
    return contacted.add(node);
  }

  @Nullable Entry entry(NodeId node) {
    return registered.get(node);
  }

  /**
   * Replaces the known registrations with those just read from the bucket, and returns true if
   * anything changed.
   */
  boolean replaceRegistrations(Map<NodeId, Entry> found) {
    if (found.equals(registered)) {
      return false;
    }
    List.copyOf(registered.keySet()).stream()
        .filter(node -> !found.containsKey(node))
        .forEach(this::remove);
    found.forEach((node, entry) -> {
      if (!entry.equals(registered.get(node))) {
        put(entry);
      }
    });
    return true;
  }

  /** Stores a new or changed registration, which also counts as contact with its node. */
  void put(Entry entry) {
    NodeId node = entry.registration().node();
    registered.put(node, entry);
    awaited.remove(node);
    recordContact(node);
    updateFingerprint();
  }

  /** Removes a registration that is no longer in the bucket. A live replica registers again. */
  void remove(NodeId node) {
    registered.remove(node);
    contacted.remove(node);
    updateFingerprint();
  }

  private void updateFingerprint() {
    long hash = 1;
    for (Entry entry : registered.values()) {
      MemberRegistration registration = entry.registration();
      hash = 31 * hash + registration.node().value().hashCode();
      hash = 31 * hash + registration.address().hashCode();
      hash = 31 * hash + registration.runId().getMostSignificantBits();
      hash = 31 * hash + registration.runId().getLeastSignificantBits();
    }
    fingerprint = hash;
  }

  /** Returns the registered members that have been silent for {@code member-timeout}. */
  List<NodeId> expiredMembers(Now now) {
    return others.stream()
        .filter(registered::containsKey)
        .filter(node -> silence.isSilentFor(node, expiryNanos, now.monotonicNanos()))
        .toList();
  }

  /**
   * Returns true if the failure timeout of any registered member expired between {@code
   * beforeNanos} and now.
   */
  boolean anyTimedOutSince(long beforeNanos, Now now) {
    return registered.keySet().stream()
        .filter(node -> silence.isSilentFor(node, failureTimeoutNanos, now.monotonicNanos()))
        .anyMatch(node -> !silence.isSilentFor(node, failureTimeoutNanos, beforeNanos));
  }

  /** Recomputes the membership and notifies the runtime if it has changed. */
  void update(Now now, Effects out) {
    if (reported == null) {
      startNanos = now.monotonicNanos();
    }
    if (now.monotonicNanos() - startNanos >= expiryNanos) {
      awaited.clear();
    }
    TreeMap<NodeId, Member> members = new TreeMap<>();
    awaited.forEach(node -> members.put(node, new Member(node, Part.VOTER, "")));
    registered.forEach((node, entry) ->
        members.put(node, new Member(node, Part.VOTER, entry.registration().address())));
    members.put(context.self(), new Member(context.self(), Part.VOTER, context.address()));
    Configuration next = new Configuration(List.copyOf(members.values()), 0);
    if (!next.equals(reported)) {
      reported = next;
      members.remove(context.self());
      others = List.copyOf(members.keySet());
      out.members(next);
    }
  }

  /** Records that a sleeping member is alive, although it does not respond to heartbeats. */
  public void onPeerAlive(NodeId peer) {
    silence.onContact(peer);
  }
}
