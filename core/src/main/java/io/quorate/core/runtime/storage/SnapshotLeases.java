// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.storage;

import io.quorate.api.NodeId;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Now;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Protects snapshots from pruning while they are sent to peers or clients. Without this, a transfer
 * that takes longer than the snapshot interval would restart forever.
 *
 * <p>Each receiver has at most one lease. A peer renews it only by requesting a different chunk, so
 * a stalled peer pins a snapshot for at most {@link #LEASE_NANOS}. A client renews it with every
 * request. Thread-safe.
 */
public final class SnapshotLeases {
  /** How long a snapshot stays pinned while one chunk is sent and acknowledged. */
  static final long LEASE_NANOS = 60_000_000_000L;

  private record Lease(SnapshotRef snapshot, long offset, long untilNanos) {}

  private final Map<NodeId, Lease> leases = new TreeMap<>();
  private final Map<Long, Lease> clientLeases = new TreeMap<>();

  /** Pins a snapshot before a chunk is read for peer {@code to}. */
  synchronized void pinForPeer(NodeId to, SnapshotRef snapshot, long offset, Now now) {
    Lease last = leases.get(to);
    if (last == null || last.offset != offset || !last.snapshot.equals(snapshot)) {
      leases.put(to, new Lease(snapshot, offset, now.monotonicNanos() + LEASE_NANOS));
    }
  }

  /** Pins a snapshot that a client is downloading. */
  synchronized void pinForClient(long clientId, SnapshotRef snapshot, Now now) {
    clientLeases.put(clientId, new Lease(snapshot, 0, now.monotonicNanos() + LEASE_NANOS));
  }

  /** Returns the snapshots that must not be pruned. */
  public synchronized List<SnapshotRef> pinned(Now now) {
    List<SnapshotRef> pinned = new ArrayList<>();
    clientLeases.values().removeIf(clientLease -> clientLease.untilNanos <= now.monotonicNanos());
    clientLeases.values().forEach(clientLease -> pinned.add(clientLease.snapshot));
    for (Lease lease : leases.values()) {
      if (lease.untilNanos > now.monotonicNanos()) {
        pinned.add(lease.snapshot);
      }
    }
    return pinned;
  }
}
