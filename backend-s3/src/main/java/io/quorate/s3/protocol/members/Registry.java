// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.members;

import io.quorate.api.NodeId;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.core.protocol.Trace;
import io.quorate.s3.layout.CorruptObject;
import io.quorate.s3.layout.Registration;
import io.quorate.s3.message.S3Message;
import io.quorate.s3.protocol.members.Roster.Entry;
import io.quorate.s3.protocol.store.Requests;
import io.quorate.s3.protocol.store.RootView;
import io.quorate.s3.protocol.store.Site;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Keeps this replica registered in the bucket and the {@link Roster} up to date. A refresh reads
 * all registrations. The leader refreshes periodically, and followers mainly when their roster
 * differs from the leader's. A replica that finds its registration missing writes it again. It is
 * therefore harmless if the leader, using its own clock, wrongly expires a live replica.
 */
public final class Registry {
  /** A follower's periodic refresh interval, as a multiple of the leader's. */
  private static final int FOLLOWERS_LESS_OFTEN = 10;

  private static final UUID NOBODY = new UUID(0, 0);

  /** Failures of one request after which the replica proceeds with the members it already knows. */
  private static final int FAILURES_MAX = 3;

  private final Site site;
  private final RootView view;
  private final Requests requests;
  private final Roster roster;
  private final boolean registers;
  private final Registration own;
  private final long intervalNanos;
  private final long gapMinNanos;
  private final TreeSet<NodeId> writing = new TreeSet<>();
  private TreeMap<NodeId, Entry> found = new TreeMap<>();
  private boolean begun;
  private boolean leads;
  private boolean leaving;
  private boolean wanted;
  private boolean leaderLags;
  private long wantedFor;
  private long lookedFor;
  private boolean looking;
  private int awaited;
  private int writeFailures;
  private long lookedNanos;
  private long gapNanos;
  private long deletedNanos;
  private long settledNanos = Long.MAX_VALUE;

  /** Creates a registry that is idle until the root is known. */
  public Registry(Site site, RootView view, Requests requests, Roster roster) {
    this.site = site;
    this.view = view;
    this.requests = requests;
    this.roster = roster;
    this.registers = !site.address().isEmpty();
    this.own = new Registration(site.self(), site.address(), site.incarnation(), true);
    this.intervalNanos = site.config().members().interval().toNanos();
    this.gapMinNanos = site.config().timing().heartbeatInterval().toNanos();
    this.gapNanos = gapMinNanos;
  }

  /** Registers this replica and starts the first refresh, once the root is known. */
  public void begin(Now now, Effects out) {
    if (registers && !begun && view.root() != null) {
      begun = true;
      deletedNanos = now.monotonicNanos();
      roster.update(now, out);
      write(own, null, now, out);
      look(now, out);
    }
  }

  /**
   * Returns when the initial member discovery ended, or {@link Long#MAX_VALUE} if it has not. Until
   * a new replica knows the leader's address, silence is no evidence that the leader has failed.
   */
  public long settledNanos() {
    return registers ? settledNanos : Long.MIN_VALUE / 2;
  }

  /** Returns true if the node is registered, which implies that it has not shut down cleanly. */
  public boolean knows(NodeId node) {
    return roster.entry(node) != null;
  }

  /** Runs periodic work: refreshes the roster and, on the leader, expires silent members. */
  public void pulse(boolean leading, Now now, Effects out) {
    leads = leading;
    if (!begun) {
      return;
    }
    roster.update(now, out);
    if (leads && roster.fellSilent(lookedNanos, now)) { // it may have deregistered
      want(true, now, out);
    }
    lookIfDue(now, out);
    if (leads && now.monotonicNanos() - deletedNanos > gapMinNanos) {
      for (NodeId node : roster.silent(now)) {
        deletedNanos = now.monotonicNanos();
        forget(node, now, out);
      }
    }
  }

  /** Returns true if this replica maintains its own registration. */
  public boolean registers() {
    return registers;
  }

  /**
   * Records a message from a peer. A ping requests a refresh, because a replica that is looking for
   * the leader may be new or have a new address.
   */
  public void heard(NodeId from, S3Message message, Now now, Effects out) {
    if (begun) {
      boolean asks = message instanceof S3Message.Ping;
      if (message instanceof S3Message.PushCredit credit) {
        roster.note(from, credit.registers());
      }
      boolean first = roster.heard(from, now);
      if (asks || roster.entry(from) == null) {
        want(first, now, out);
      }
    }
  }

  /** Requests a refresh if the leader's roster fingerprint differs. A value of 0 means unknown. */
  public void compare(long fingerprint, Now now, Effects out) {
    if (fingerprint == 0 || fingerprint == roster.fingerprint()) {
      leaderLags = false;
    } else if (begun) {
      boolean news = fingerprint != wantedFor;
      leaderLags = fingerprint == lookedFor;
      wantedFor = fingerprint;
      want(news, now, out);
    }
  }

  /** Returns true if the leader's roster seems out of date, so it may lack this replica. */
  public boolean leaderLags() {
    return leaderLags;
  }

  /** Requests a refresh when the leader is silent, because our registration may have expired. */
  public void missLeader(Now now, Effects out) {
    if (begun) {
      want(false, now, out);
    }
  }

  /** Requests a refresh, backing off while repeated refreshes find no change. */
  private void want(boolean news, Now now, Effects out) {
    wanted = true;
    gapNanos = news ? gapMinNanos : gapNanos;
    lookIfDue(now, out);
  }

  private void lookIfDue(Now now, Effects out) {
    long age = now.monotonicNanos() - lookedNanos;
    long most = leads ? intervalNanos : FOLLOWERS_LESS_OFTEN * intervalNanos;
    if (!looking && !leaving && (age >= most || (wanted && age >= gapNanos))) {
      look(now, out);
    }
  }

  private void look(Now now, Effects out) {
    looking = true;
    wanted = false;
    lookedNanos = now.monotonicNanos();
    found = new TreeMap<>();
    list(null, now, out);
  }

  /**
   * Sends a request and retries it individually. Retrying the whole refresh might never succeed,
   * because some of a hundred requests may fail each time.
   */
  private void ask(ObjectRequest request, Requests.Answer answer, Now now, Effects out) {
    awaited++;
    requests.untilAnswered(
        request,
        () -> !leaving,
        (failures, then) -> {
          if (failures >= FAILURES_MAX) {
            settle(then);
          }
        },
        (result, sentNanos, then, effects) -> {
          answer.on(result, sentNanos, then, effects);
          answered(then, effects);
        },
        now,
        out);
  }

  private void list(@Nullable String continuation, Now now, Effects out) {
    ask(
        new ObjectRequest.List(site.keys().nodes(), continuation),
        (result, sentNanos, then, effects) -> {
          if (!(result instanceof ObjectResult.Listed listed)) {
            throw new IllegalStateException("unexpected response to a LIST request: " + result);
          }
          for (ObjectResult.Item item : listed.items()) {
            NodeId node = site.keys().registered(item.key());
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
    Entry known = roster.entry(node);
    String key = site.keys().node(node);
    ask(
        new ObjectRequest.Get(key, known == null ? null : known.etag()),
        (result, sentNanos, then, effects) -> {
          if (result instanceof ObjectResult.Unchanged && known != null) {
            found.put(node, known);
          } else if (result instanceof ObjectResult.Found object) {
            take(key, node, object, effects);
          }
        },
        now,
        out);
  }

  private void take(String key, NodeId node, ObjectResult.Found object, Effects out) {
    try {
      found.put(
          node,
          new Entry(
              Registration.decode(key, view.known().group(), node, object.bytes()), object.etag()));
    } catch (CorruptObject e) {
      out.trace(new Trace.Noted("s3 members", String.valueOf(e.getMessage())));
      if (node.equals(site.self())) { // overwrite our own corrupt registration
        found.put(node, new Entry(new Registration(node, "", NOBODY, false), object.etag()));
      }
    }
  }

  private void settle(Now now) {
    settledNanos = Math.min(settledNanos, now.monotonicNanos());
  }

  private void answered(Now now, Effects out) {
    awaited--;
    if (awaited > 0) {
      return;
    }
    looking = false;
    lookedFor = wantedFor;
    boolean news = roster.take(found, now);
    gapNanos = news ? gapMinNanos : Math.min(2 * gapNanos, intervalNanos);
    settle(now);
    roster.update(now, out);
    Entry there = roster.entry(site.self());
    if (there == null || !there.registration().equals(own)) {
      write(own, there == null ? null : there.etag(), now, out);
    }
    if (leads) {
      for (NodeId node : roster.unregistered()) {
        write(new Registration(node, "", site.incarnation(), false), null, now, out);
      }
    }
  }

  /** Writes a registration if it is unchanged since it was read. A failure requests a refresh. */
  private void write(Registration wanting, @Nullable String etag, Now now, Effects out) {
    NodeId node = wanting.node();
    if (leaving || !writing.add(node)) {
      return;
    }
    String key = site.keys().node(node);
    byte[] bytes = wanting.bytes(view.known().group());
    requests.attempt(
        etag == null
            ? new ObjectRequest.Create(key, bytes)
            : new ObjectRequest.Replace(key, bytes, etag),
        writeFailures + 1,
        (result, sentNanos, then, effects) -> {
          writing.remove(node);
          if (result instanceof ObjectResult.Stored stored) {
            writeFailures = 0;
            Entry written = new Entry(wanting, stored.etag());
            found.put(node, written); // a listing in flight may predate this write
            roster.put(written, then);
            roster.update(then, effects);
          } else {
            writeFailures++;
            wanted = true;
          }
        },
        now,
        out);
  }

  private void forget(NodeId node, Now now, Effects out) {
    requests.attempt(
        new ObjectRequest.Delete(site.keys().node(node)),
        1,
        (result, sentNanos, then, effects) -> {
          if (result instanceof ObjectResult.Deleted) {
            effects.trace(new Trace.Noted("s3 members", "removed inactive member " + node));
            roster.remove(node);
            roster.update(then, effects);
          }
        },
        now,
        out);
  }

  /** Deregisters on a clean shutdown. If that fails, the leader expires the registration later. */
  public void leave(long requestId, Now now, Effects out) {
    leaving = true;
    if (!begun) {
      out.adminDone(requestId, null);
      return;
    }
    requests.untilAnswered(
        new ObjectRequest.Delete(site.keys().node(site.self())),
        () -> true,
        (result, sentNanos, then, effects) -> effects.adminDone(requestId, null),
        now,
        out);
  }
}
