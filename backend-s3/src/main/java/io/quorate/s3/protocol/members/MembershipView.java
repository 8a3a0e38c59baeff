// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.members;

import io.quorate.api.NodeId;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.Member;
import io.quorate.core.group.Part;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.s3.layout.MemberRegistration;
import io.quorate.s3.layout.RootManifest;
import io.quorate.s3.protocol.store.ReplicaContext;
import io.quorate.s3.protocol.store.RootManifestCache;
import java.util.ArrayList;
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

  /** A stored registration and its ETag. */
  record Entry(MemberRegistration registration, String etag) {}

  private final ReplicaContext context;
  private final RootManifestCache rootCache;
  private final long expiryNanos;
  private final long failureTimeoutNanos;
  private final long pauseThresholdNanos;
  private final TreeMap<NodeId, Entry> registered = new TreeMap<>();
  private final TreeMap<NodeId, Long> lastContact = new TreeMap<>();
  private final TreeSet<NodeId> deregistered = new TreeSet<>();
  private List<NodeId> others;
  private @Nullable Configuration reported;
  private long epoch;
  private long timeoutStartNanos;
  private long updatedNanos;
  private long fingerprint;

  /** Creates a view that contains only the configured members. */
  public MembershipView(ReplicaContext context, RootManifestCache rootCache) {
    this.context = context;
    this.rootCache = rootCache;
    this.expiryNanos = context.config().members().forgetAfter().toNanos();
    this.failureTimeoutNanos = context.config().timing().failureTimeout().toNanos();
    this.pauseThresholdNanos = 4 * context.config().timing().heartbeatInterval().toNanos();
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
   * starting at 0.
   */
  public int rank(@Nullable NodeId leader) {
    int rank = 0;
    for (NodeId other : others) {
      if (other.compareTo(context.self()) < 0 && !other.equals(leader)) {
        rank++;
      }
    }
    return rank;
  }

  /** Returns a hash of all registrations for comparing member lists, or 0 if none has been seen. */
  public long fingerprint() {
    return fingerprint;
  }

  /** Records contact with a peer and returns true if this is the first contact. */
  boolean recordContact(NodeId node, Now now) {
    return lastContact.put(node, now.monotonicNanos()) == null;
  }

  @Nullable Entry entry(NodeId node) {
    return registered.get(node);
  }

  /**
   * Replaces the known registrations with those just read from the bucket, and returns true if
   * anything changed.
   */
  boolean replaceRegistrations(Map<NodeId, Entry> found, Now now) {
    if (found.equals(registered)) {
      return false;
    }
    List.copyOf(registered.keySet()).stream()
        .filter(node -> !found.containsKey(node))
        .forEach(this::remove);
    found.forEach((node, entry) -> {
      if (!entry.equals(registered.get(node))) {
        put(entry, now);
      }
    });
    return true;
  }

  /** Stores a new or changed registration, which also counts as contact with its node. */
  void put(Entry entry, Now now) {
    NodeId node = entry.registration().node();
    registered.put(node, entry);
    lastContact.put(node, now.monotonicNanos());
    deregistered.remove(node);
    updateFingerprint();
  }

  /** Removes a registration that is no longer in the bucket. */
  void remove(NodeId node) {
    Entry before = registered.remove(node);
    lastContact.remove(node);
    if (before != null) {
      // Treat the node as having left the group. If it is still running, it will register again.
      deregistered.add(node);
    }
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

  /**
   * Returns the registered members that have been unresponsive for longer than {@code
   * member-timeout}. The timeout restarts when a new epoch begins and after a pause of this
   * process.
   */
  List<NodeId> expiredMembers(Now now) {
    List<NodeId> expired = new ArrayList<>();
    for (NodeId node : registered.keySet()) {
      long last = Math.max(timeoutStartNanos, lastContact.getOrDefault(node, timeoutStartNanos));
      if (!node.equals(context.self()) && now.monotonicNanos() - last >= expiryNanos) {
        expired.add(node);
      }
    }
    return expired;
  }

  /**
   * Returns true if the failure timeout of any registered member expired between {@code
   * beforeNanos} and now.
   */
  boolean anyTimedOutSince(long beforeNanos, Now now) {
    for (NodeId node : registered.keySet()) {
      long timeoutAt =
          Math.max(timeoutStartNanos, lastContact.getOrDefault(node, timeoutStartNanos))
              + failureTimeoutNanos;
      if (!node.equals(context.self())
          && timeoutAt > beforeNanos
          && timeoutAt <= now.monotonicNanos()) {
        return true;
      }
    }
    return false;
  }

  /** Recomputes the membership and notifies the runtime if it has changed. */
  void update(Now now, Effects out) {
    RootManifest root = rootCache.root();
    long nowNanos = now.monotonicNanos();
    boolean newEpoch = reported == null || (root != null && root.epoch() != epoch);
    if (newEpoch || nowNanos - updatedNanos > pauseThresholdNanos) {
      timeoutStartNanos = nowNanos;
    }
    updatedNanos = nowNanos;
    epoch = root == null ? 0 : root.epoch();
    TreeMap<NodeId, Member> members = new TreeMap<>();
    if (nowNanos - timeoutStartNanos < expiryNanos) {
      for (NodeId node : context.members()) {
        if (!deregistered.contains(node)) {
          members.put(node, new Member(node, Part.VOTER, ""));
        }
      }
    }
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

  /**
   * Records that a sleeping member was alive. A sleep is not a process pause, so the others still
   * expire.
   */
  public void onPeerAlive(NodeId peer, long atNanos) {
    updatedNanos = Math.max(updatedNanos, atNanos);
    if (lastContact.getOrDefault(peer, atNanos) < atNanos) {
      lastContact.put(peer, atNanos);
    }
  }
}
