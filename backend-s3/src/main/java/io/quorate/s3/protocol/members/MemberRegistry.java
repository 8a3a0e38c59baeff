// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.members;

import io.quorate.api.NodeId;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.core.protocol.Trace;
import io.quorate.s3.layout.CorruptObjectException;
import io.quorate.s3.layout.MemberRegistration;
import io.quorate.s3.message.S3Message;
import io.quorate.s3.protocol.members.MembershipView.Entry;
import io.quorate.s3.protocol.store.ReplicaContext;
import io.quorate.s3.protocol.store.RootManifestCache;
import io.quorate.s3.protocol.store.StoreRequestTracker;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Keeps this replica registered in the bucket and the {@link MembershipView} up to date. A refresh
 * reads all registrations. The leader refreshes periodically, and followers mainly when their
 * member list differs from the leader's. A replica that finds its registration missing writes it
 * again. It is therefore harmless if the leader wrongly removes the registration of a replica that
 * is still running.
 */
public final class MemberRegistry {
  /** The ratio of a follower's member list refresh interval to the leader's. */
  private static final int FOLLOWER_INTERVAL_FACTOR = 10;

  private static final UUID NO_RUN_ID = new UUID(0, 0);

  /**
   * Number of times a request may fail before the replica proceeds with the members that it already
   * knows.
   */
  private static final int FAILURES_MAX = 3;

  private final ReplicaContext context;
  private final RootManifestCache rootCache;
  private final StoreRequestTracker requests;
  private final MembershipView memberView;
  private final boolean selfRegistering;
  private final MemberRegistration localRegistration;
  private final long intervalNanos;
  private final long refreshBackoffMinNanos;
  private TreeMap<NodeId, Entry> refreshResults = new TreeMap<>();

  /**
   * The registrations found at startup whose replicas have been silent ever since. Empty once
   * another leader has been heard from, because the group was then not stopped.
   */
  private final TreeMap<NodeId, Entry> leftovers = new TreeMap<>();

  private boolean leftoversKnown;
  private boolean started;
  private boolean isLeader;
  private boolean leaving;
  private boolean refreshRequested;
  private boolean leaderViewStale;
  private long requestedFingerprint;
  private long refreshedFingerprint;
  private boolean refreshing;
  private boolean registering;
  private int pendingRequests;
  private int writeFailures;
  private long lastRefreshNanos;
  private long refreshBackoffNanos;
  private long lastExpiryNanos;
  private long discoveryFinishedNanos = Long.MAX_VALUE;

  /** Creates a registry, which stays idle until the root manifest has been read. */
  public MemberRegistry(
      ReplicaContext context,
      RootManifestCache rootCache,
      StoreRequestTracker requests,
      MembershipView memberView) {
    this.context = context;
    this.rootCache = rootCache;
    this.requests = requests;
    this.memberView = memberView;
    this.selfRegistering = !context.address().isEmpty();
    this.localRegistration =
        new MemberRegistration(context.self(), context.address(), context.runId());
    this.intervalNanos = context.config().members().interval().toNanos();
    this.refreshBackoffMinNanos = context.config().timing().heartbeatInterval().toNanos();
    this.refreshBackoffNanos = refreshBackoffMinNanos;
  }

  /**
   * Registers this replica in the bucket and starts reading the member list. Does nothing if it has
   * already started or the root manifest has not been read yet.
   */
  public void begin(Now now, Effects out) {
    if (selfRegistering && !started && rootCache.root() != null) {
      started = true;
      lastExpiryNanos = now.monotonicNanos();
      memberView.update(now, out);
      register(null, now, out);
      refresh(now, out);
    }
  }

  /**
   * Returns the time at which the initial member discovery finished, or {@link Long#MAX_VALUE} if
   * it is still running. The failure timeout starts no earlier, because a new replica cannot expect
   * heartbeats until it knows the leader's address.
   */
  public long discoveryFinishedNanos() {
    return selfRegistering ? discoveryFinishedNanos : Long.MIN_VALUE / 2;
  }

  /** Returns true if the node is registered, which implies that it has not shut down cleanly. */
  public boolean isRegistered(NodeId node) {
    return memberView.entry(node) != null;
  }

  /**
   * Runs periodic work: refreshes the member list and, on the leader, removes members that have
   * been unresponsive for too long.
   */
  public void onHeartbeatTick(boolean leading, Now now, Effects out) {
    isLeader = leading;
    memberView.silence().onHeartbeatTick(leading, memberView.others(), now);
    if (!started) {
      return;
    }
    memberView.update(now, out);
    if (isLeader && memberView.anyTimedOutSince(lastRefreshNanos, now)) {
      // A member has stopped responding. Refresh the member list to check whether it has shut down
      // and deregistered.
      requestRefresh(true, now, out);
    }
    refreshIfDue(now, out);
    if (isLeader && now.monotonicNanos() - lastExpiryNanos > refreshBackoffMinNanos) {
      for (NodeId node : memberView.expiredMembers(now)) {
        lastExpiryNanos = now.monotonicNanos();
        expire(node, now, out);
      }
      expireLeftovers(now, out);
    }
  }

  /**
   * Removes the registrations that a stopped group left behind. No replica knows how long they have
   * been silent, and a group that scales to zero may never run for {@code member-timeout}.
   */
  private void expireLeftovers(Now now, Effects out) {
    long timeoutNanos = 2 * context.config().timing().failureTimeout().toNanos();
    if (now.monotonicNanos() - timeoutNanos >= discoveryFinishedNanos) {
      leftovers.forEach((node, entry) -> {
        if (entry.equals(memberView.entry(node))) {
          expire(node, now, out);
        }
      });
      leftovers.clear();
    }
  }

  /**
   * Records a message from a peer. A ping triggers a refresh of the member list, because a replica
   * that is looking for the leader may be new or have a new address.
   */
  public void onMessage(NodeId from, S3Message message, Now now, Effects out) {
    boolean first = memberView.recordContact(from);
    if (started) {
      leftovers.remove(from);
      if (message instanceof S3Message.Heartbeat) {
        leftovers.clear();
        leftoversKnown = true;
      }
      boolean isPing = message instanceof S3Message.Ping;
      if (isPing || memberView.entry(from) == null) {
        requestRefresh(first, now, out);
      }
    }
  }

  /**
   * Requests a refresh of the member list if its fingerprint differs from the leader's. A
   * fingerprint of 0 means that the leader has no member list yet.
   */
  public void onLeaderFingerprint(long fingerprint, Now now, Effects out) {
    if (fingerprint == 0 || fingerprint == memberView.fingerprint()) {
      leaderViewStale = false;
    } else if (started) {
      boolean changed = fingerprint != requestedFingerprint;
      leaderViewStale = fingerprint == refreshedFingerprint;
      requestedFingerprint = fingerprint;
      requestRefresh(changed, now, out);
    }
  }

  /**
   * Returns true if the leader's member list appears to be stale and may not include this replica.
   */
  public boolean isLeaderViewStale() {
    return leaderViewStale;
  }

  /**
   * Requests a refresh of the member list when the leader stops sending heartbeats, because the
   * leader may have removed this replica's registration.
   */
  public void onLeaderUnresponsive(Now now, Effects out) {
    if (started) {
      requestRefresh(false, now, out);
    }
  }

  /** Requests a refresh of the member list, backing off while repeated refreshes find no change. */
  private void requestRefresh(boolean changed, Now now, Effects out) {
    refreshRequested = true;
    refreshBackoffNanos = changed ? refreshBackoffMinNanos : refreshBackoffNanos;
    refreshIfDue(now, out);
  }

  private void refreshIfDue(Now now, Effects out) {
    long age = now.monotonicNanos() - lastRefreshNanos;
    long maxAgeNanos = isLeader ? intervalNanos : FOLLOWER_INTERVAL_FACTOR * intervalNanos;
    if (!refreshing
        && !leaving
        && (age >= maxAgeNanos || (refreshRequested && age >= refreshBackoffNanos))) {
      refresh(now, out);
    }
  }

  private void refresh(Now now, Effects out) {
    refreshing = true;
    refreshRequested = false;
    lastRefreshNanos = now.monotonicNanos();
    refreshResults = new TreeMap<>();
    list(null, now, out);
  }

  /**
   * Sends one request of a member list refresh, and retries only that request if it fails. In a
   * large group, retrying the whole refresh might never succeed, because some request could fail
   * each time.
   */
  private void send(
      ObjectRequest request, StoreRequestTracker.ResponseHandler callback, Now now, Effects out) {
    pendingRequests++;
    requests.sendWithRetries(
        request,
        () -> !leaving,
        (failures, then) -> {
          if (failures >= FAILURES_MAX) {
            finishDiscovery(then);
          }
        },
        (result, sentNanos, then, effects) -> {
          callback.accept(result, sentNanos, then, effects);
          onRequestDone(then, effects);
        },
        now,
        out);
  }

  private void list(@Nullable String continuation, Now now, Effects out) {
    send(
        new ObjectRequest.List(context.keys().nodes(), continuation),
        (result, sentNanos, then, effects) -> {
          if (!(result instanceof ObjectResult.Listed listed)) {
            throw new IllegalStateException("unexpected response to a LIST request: " + result);
          }
          for (ObjectResult.Item item : listed.items()) {
            NodeId node = context.keys().parseRegistrationKey(item.key());
            if (node != null) {
              read(node, then, effects);
            }
          }
          if (listed.continuation() != null) {
            list(listed.continuation(), then, effects);
          }
        },
        now,
        out);
  }

  private void read(NodeId node, Now now, Effects out) {
    Entry known = memberView.entry(node);
    String key = context.keys().node(node);
    send(
        new ObjectRequest.Get(key, known == null ? null : known.etag()),
        (result, sentNanos, then, effects) -> {
          if (result instanceof ObjectResult.Unchanged && known != null) {
            refreshResults.put(node, known);
          } else if (result instanceof ObjectResult.Found object) {
            addRegistration(key, node, object, effects);
          }
        },
        now,
        out);
  }

  private void addRegistration(String key, NodeId node, ObjectResult.Found object, Effects out) {
    try {
      refreshResults.put(
          node,
          new Entry(
              MemberRegistration.decode(key, rootCache.requireRoot().group(), node, object.bytes()),
              object.etag()));
    } catch (CorruptObjectException e) {
      out.trace(new Trace.Noted("s3 members", String.valueOf(e.getMessage())));
      // If this replica's own registration is corrupt, record its ETag so that it can be
      // overwritten.
      if (node.equals(context.self())) {
        refreshResults.put(
            node, new Entry(new MemberRegistration(node, "", NO_RUN_ID), object.etag()));
      }
    }
  }

  private void finishDiscovery(Now now) {
    discoveryFinishedNanos = Math.min(discoveryFinishedNanos, now.monotonicNanos());
  }

  private void onRequestDone(Now now, Effects out) {
    pendingRequests--;
    if (pendingRequests > 0) {
      return;
    }
    refreshing = false;
    if (!leftoversKnown) {
      leftoversKnown = true;
      leftovers.putAll(refreshResults);
      leftovers.remove(context.self());
      context.members().forEach(leftovers::remove);
    }
    refreshedFingerprint = requestedFingerprint;
    boolean changed = memberView.replaceRegistrations(refreshResults);
    refreshBackoffNanos =
        changed ? refreshBackoffMinNanos : Math.min(2 * refreshBackoffNanos, intervalNanos);
    finishDiscovery(now);
    memberView.update(now, out);
    Entry existing = memberView.entry(context.self());
    if (existing == null || !existing.registration().equals(localRegistration)) {
      register(existing == null ? null : existing.etag(), now, out);
    }
  }

  /**
   * Writes this replica's registration, on the condition that the stored one has not changed since
   * it was read. If the write fails, the member list is refreshed.
   */
  private void register(@Nullable String etag, Now now, Effects out) {
    if (leaving || registering) {
      return;
    }
    registering = true;
    String key = context.keys().node(context.self());
    byte[] bytes = localRegistration.encode(rootCache.requireRoot().group());
    requests.sendOnce(
        etag == null
            ? new ObjectRequest.Create(key, bytes)
            : new ObjectRequest.Replace(key, bytes, etag),
        writeFailures + 1,
        (result, sentNanos, then, effects) -> {
          registering = false;
          if (result instanceof ObjectResult.Stored stored) {
            writeFailures = 0;
            Entry written = new Entry(localRegistration, stored.etag());
            // Add the registration to the results of any refresh in progress, whose listing may
            // have missed this write.
            refreshResults.put(context.self(), written);
            memberView.put(written);
            memberView.update(then, effects);
          } else {
            writeFailures++;
            refreshRequested = true;
          }
        },
        now,
        out);
  }

  private void expire(NodeId node, Now now, Effects out) {
    requests.sendOnce(
        new ObjectRequest.Delete(context.keys().node(node)),
        1,
        (result, sentNanos, then, effects) -> {
          if (result instanceof ObjectResult.Deleted) {
            effects.trace(new Trace.Noted("s3 members", "removed inactive member " + node));
            memberView.remove(node);
            memberView.update(then, effects);
          }
        },
        now,
        out);
  }

  /**
   * Deletes this replica's registration during a clean shutdown. If the delete fails, the leader
   * removes the registration when it expires.
   */
  public void leave(long requestId, Now now, Effects out) {
    leaving = true;
    if (!started) {
      out.adminDone(requestId, null);
      return;
    }
    requests.sendWithRetries(
        new ObjectRequest.Delete(context.keys().node(context.self())),
        () -> true,
        (result, sentNanos, then, effects) -> effects.adminDone(requestId, null),
        now,
        out);
  }
}
