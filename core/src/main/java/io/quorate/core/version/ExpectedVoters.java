// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.version;

import io.quorate.api.NodeId;
import io.quorate.core.group.Configuration;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The replicas that must support a version before a group on an object store activates it. Such a
 * replica leaves the membership when it stops, although it may restart with its old code. The
 * configured members therefore always count, and other replicas count for a while after they leave.
 * This class is thread-safe.
 */
public final class ExpectedVoters {
  /** How long a replica that is not configured may take to restart. */
  static final long RESTART_NANOS = 300_000_000_000L;

  private final List<NodeId> configured;

  /** The time until which each replica counts, or {@link Long#MAX_VALUE} for a current member. */
  private final TreeMap<NodeId, Long> expiryNanos = new TreeMap<>();

  private Configuration members = Configuration.UNKNOWN;
  private long nextExpiryNanos = Long.MAX_VALUE;

  public ExpectedVoters(List<NodeId> configured) {
    this.configured = List.copyOf(configured);
  }

  /** Records the current members, and forgets replicas that have not returned in time. */
  public synchronized void update(Configuration current, long nowNanos) {
    if (nowNanos < nextExpiryNanos && current.equals(members)) {
      return;
    }
    members = current;
    nextExpiryNanos = Long.MAX_VALUE;
    current.voters().forEach(node -> expiryNanos.put(node, Long.MAX_VALUE));
    new TreeMap<>(expiryNanos)
        .forEach((node, expiry) -> {
          if (expiry <= nowNanos) {
            expiryNanos.remove(node);
          } else if (!current.has(node)) {
            long until = Math.min(expiry, nowNanos + RESTART_NANOS);
            expiryNanos.put(node, until);
            nextExpiryNanos = Math.min(nextExpiryNanos, until);
          }
        });
  }

  /** Returns the given voters and those that are expected to return, in ascending order. */
  public synchronized List<NodeId> including(List<NodeId> voters) {
    TreeSet<NodeId> all = new TreeSet<>(voters);
    all.addAll(configured);
    all.addAll(expiryNanos.keySet());
    return List.copyOf(all);
  }
}
