// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.version;

import io.quorate.api.NodeId;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the state machine versions that this replica and its peers have announced. A peer's
 * version counts only while it is connected, because a stopped peer may restart with an older
 * version. Thread-safe.
 */
public final class PeerVersions {
  private static final int UNKNOWN = 0;

  private final TreeMap<NodeId, Integer> announced = new TreeMap<>();
  private final TreeSet<NodeId> disconnected = new TreeSet<>();
  private volatile boolean anyDisconnected;

  /** Creates a tracker that knows only this replica's version. */
  public PeerVersions(NodeId self, int version) {
    announced.put(self, version);
  }

  /** Records the version from a peer's handshake, which is 0 if the peer reported none. */
  public synchronized void onConnected(NodeId peer, int version) {
    announced.put(peer, version);
    markConnected(peer);
  }

  /** Marks a peer as disconnected. */
  public synchronized void onDisconnected(NodeId peer) {
    disconnected.add(peer);
    anyDisconnected = true;
  }

  /**
   * Marks a peer as connected when a message arrives. This is needed because an old connection may
   * be reported as closed after a new one has opened.
   */
  public void markConnected(NodeId peer) {
    if (anyDisconnected) {
      synchronized (this) {
        disconnected.remove(peer);
        anyDisconnected = !disconnected.isEmpty();
      }
    }
  }

  /**
   * Returns the highest version that all voters support, or 0 if any voter's version is unknown.
   */
  public synchronized int supportedByAll(List<NodeId> voters) {
    return voters.stream().mapToInt(this::versionOf).min().orElse(UNKNOWN);
  }

  /** Returns the highest version that any voter supports. */
  public synchronized int supportedByAny(List<NodeId> voters) {
    return voters.stream().mapToInt(this::versionOf).max().orElse(UNKNOWN);
  }

  /**
   * Returns why a version cannot be activated, or null if it can.
   *
   * @param ignoreUnknown whether voters of unknown version are assumed to support it
   */
  public synchronized @Nullable String activationError(
      List<NodeId> voters, int version, boolean ignoreUnknown) {
    List<String> outdated =
        voters.stream()
            .filter(voter -> versionOf(voter) != UNKNOWN && versionOf(voter) < version)
            .map(voter -> voter + " supports only version " + versionOf(voter))
            .toList();
    if (!outdated.isEmpty()) {
      return String.join(", and ", outdated) + ". Deploy the new application version on all voters";
    }
    for (NodeId voter : voters) {
      if (versionOf(voter) == UNKNOWN && !ignoreUnknown) {
        return voter
            + " is not connected. Start it with"
            + " the new application version, or run 'quorate admin upgrade --force'";
      }
    }
    return null;
  }

  private int versionOf(NodeId node) {
    return disconnected.contains(node) ? UNKNOWN : announced.getOrDefault(node, UNKNOWN);
  }
}
