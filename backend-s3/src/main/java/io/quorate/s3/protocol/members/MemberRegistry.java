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
import java.util.TreeSet;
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

  private static final UUID NO_INCARNATION = new UUID(0, 0);

  /**
   * Number of times a request may fail before the replica proceeds with the members that it already
   * knows.
   */
  private static final int FAILURES_MAX = 3;

  private final ReplicaContext context;
  private final RootManifestCache view;
  private final StoreRequestTracker requests;
  private final MembershipView memberView;
  private final boolean registers;
  private final MemberRegistration own;
  private final long intervalNanos;
  private final long gapMinNanos;
  private final TreeSet<NodeId> writing = new TreeSet<>();
  private TreeMap<NodeId, Entry> found = new TreeMap<>();
  private boolean started;
  private boolean leads;
  private boolean leaving;
  private boolean refreshRequested;
  private boolean leaderLags;
  private long requestedFingerprint;
  private long refreshedFingerprint;
  private boolean refreshing;
  private int pendingRequests;
  private int writeFailures;
  private long refreshedNanos;
  private long gapNanos;
  private long deletedNanos;
  private long settledNanos = Long.MAX_VALUE;

  /** Creates a registry, which stays idle until the root manifest has been read. */
  public MemberRegistry(
      ReplicaContext context,
      RootManifestCache view,
      StoreRequestTracker requests,
      MembershipView memberView) {
    this.context = context;
    this.view = view;
    this.requests = requests;
    this.memberView = memberView;
    this.registers = !context.address().isEmpty();
    this.own =
        new MemberRegistration(context.self(), context.address(), context.incarnation(), true);
    this.intervalNanos = context.config().members().interval().toNanos();
    this.gapMinNanos = context.config().timing().heartbeatInterval().toNanos();
    this.gapNanos = gapMinNanos;
  }

  /**
   * Registers this replica in the bucket and starts reading the member list. Does nothing if it has
   * already started or the root manifest has not been read yet.
   */
  public void begin(Now now, Effects out) {
    if (registers && !started && view.root() != null) {
      started = true;
      deletedNanos = now.monotonicNanos();
      memberView.update(now, out);
      write(own, null, now, out);
      refresh(now, out);
    }
  }

  /**
   * Returns the time at which the initial member discovery finished, or {@link Long#MAX_VALUE} if
   * it is still running. The failure timeout starts no earlier, because a new replica cannot expect
   * heartbeats until it knows the leader's address.
   */
  public long settledNanos() {
    return registers ? settledNanos : Long.MIN_VALUE / 2;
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
    leads = leading;
    if (!started) {
      return;
    }
    memberView.update(now, out);
    if (leads && memberView.anyTimedOutSince(refreshedNanos, now)) {
      // A member has stopped responding. Refresh the member list to check whether it has shut down
      // and deregistered.
      requestRefresh(true, now, out);
    }
    refreshIfDue(now, out);
    if (leads && now.monotonicNanos() - deletedNanos > gapMinNanos) {
      for (NodeId node : memberView.expired(now)) {
        deletedNanos = now.monotonicNanos();
        expire(node, now, out);
      }
    }
  }

  /** Returns true if this replica registers itself in the bucket. */
  public boolean registers() {
    return registers;
  }

  /**
   * Records a message from a peer. A ping triggers a refresh of the member list, because a replica
   * that is looking for the leader may be new or have a new address.
   */
  public void onMessage(NodeId from, S3Message message, Now now, Effects out) {
    if (started) {
      boolean asks = message instanceof S3Message.Ping;
      if (message instanceof S3Message.PushCredit credit) {
        memberView.recordSelfRegistration(from, credit.registers());
      }
      boolean first = memberView.recordContact(from, now);
      if (asks || memberView.entry(from) == null) {
        requestRefresh(first, now, out);
      }
    }
  }

  /**
   * Requests a refresh of the member list if its fingerprint differs from the leader's. A
   * fingerprint of 0 means that the leader did not provide one.
   */
  public void compare(long fingerprint, Now now, Effects out) {
    if (fingerprint == 0 || fingerprint == memberView.fingerprint()) {
      leaderLags = false;
    } else if (started) {
      boolean changed = fingerprint != requestedFingerprint;
      leaderLags = fingerprint == refreshedFingerprint;
      requestedFingerprint = fingerprint;
      requestRefresh(changed, now, out);
    }
  }

  /**
   * Returns true if the leader's member list appears to be stale and may not include this replica.
   */
  public boolean isLeaderViewStale() {
    return leaderLags;
  }

  /**
   * Requests a refresh of the member list when the leader stops sending heartbeats, because the
   * leader may have removed this replica's registration.
   */
  public void onLeaderSilent(Now now, Effects out) {
    if (started) {
      requestRefresh(false, now, out);
    }
  }

  /** Requests a refresh of the member list, backing off while repeated refreshes find no change. */
  private void requestRefresh(boolean changed, Now now, Effects out) {
    refreshRequested = true;
    gapNanos = changed ? gapMinNanos : gapNanos;
    refreshIfDue(now, out);
  }

  private void refreshIfDue(Now now, Effects out) {
    long age = now.monotonicNanos() - refreshedNanos;
    long most = leads ? intervalNanos : FOLLOWER_INTERVAL_FACTOR * intervalNanos;
    if (!refreshing && !leaving && (age >= most || (refreshRequested && age >= gapNanos))) {
      refresh(now, out);
    }
  }

  private void refresh(Now now, Effects out) {
    refreshing = true;
    refreshRequested = false;
    refreshedNanos = now.monotonicNanos();
    found = new TreeMap<>();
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
          callback.on(result, sentNanos, then, effects);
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
            NodeId node = context.keys().registered(item.key());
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
            found.put(node, known);
          } else if (result instanceof ObjectResult.Found object) {
            addRegistration(key, node, object, effects);
          }
        },
        now,
        out);
  }

  private void addRegistration(String key, NodeId node, ObjectResult.Found object, Effects out) {
    try {
      found.put(
          node,
          new Entry(
              MemberRegistration.decode(key, view.known().group(), node, object.bytes()),
              object.etag()));
    } catch (CorruptObjectException e) {
      out.trace(new Trace.Noted("s3 members", String.valueOf(e.getMessage())));
      // If this replica's own registration is corrupt, record its ETag so that it can be
      // overwritten.
      if (node.equals(context.self())) {
        found.put(
            node,
            new Entry(new MemberRegistration(node, "", NO_INCARNATION, false), object.etag()));
      }
    }
  }

  private void finishDiscovery(Now now) {
    settledNanos = Math.min(settledNanos, now.monotonicNanos());
  }

  private void onRequestDone(Now now, Effects out) {
    pendingRequests--;
    if (pendingRequests > 0) {
      return;
    }
    refreshing = false;
    refreshedFingerprint = requestedFingerprint;
    boolean changed = memberView.replaceRegistrations(found, now);
    gapNanos = changed ? gapMinNanos : Math.min(2 * gapNanos, intervalNanos);
    finishDiscovery(now);
    memberView.update(now, out);
    Entry existing = memberView.entry(context.self());
    if (existing == null || !existing.registration().equals(own)) {
      write(own, existing == null ? null : existing.etag(), now, out);
    }
    if (leads) {
      for (NodeId node : memberView.unregistered()) {
        write(new MemberRegistration(node, "", context.incarnation(), false), null, now, out);
      }
    }
  }

  /**
   * Writes a member's registration, on the condition that the stored one has not changed since it
   * was read. If the write fails, the member list is refreshed.
   */
  private void write(MemberRegistration registration, @Nullable String etag, Now now, Effects out) {
    NodeId node = registration.node();
    if (leaving || !writing.add(node)) {
      return;
    }
    String key = context.keys().node(node);
    byte[] bytes = registration.bytes(view.known().group());
    requests.attempt(
        etag == null
            ? new ObjectRequest.Create(key, bytes)
            : new ObjectRequest.Replace(key, bytes, etag),
        writeFailures + 1,
        (result, sentNanos, then, effects) -> {
          writing.remove(node);
          if (result instanceof ObjectResult.Stored stored) {
            writeFailures = 0;
            Entry written = new Entry(registration, stored.etag());
            // Add the registration to the results of any refresh in progress, whose listing may
            // have missed this write.
            found.put(node, written);
            memberView.put(written, then);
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
    requests.attempt(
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
