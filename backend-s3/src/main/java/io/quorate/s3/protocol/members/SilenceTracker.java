// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.members;

import io.quorate.api.NodeId;
import io.quorate.core.protocol.Now;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Tracks which members do not respond to heartbeats, and since when. Only a leader can observe
 * this, so its heartbeats pass it on to the followers. The next leader continues to count, and a
 * member expires even if no process runs for as long as {@code member-timeout}.
 */
public final class SilenceTracker {
  private static final long NANOS_PER_MILLI = 1_000_000;

  private final Map<NodeId, Long> silentSinceNanos = new TreeMap<>();
  private final Set<NodeId> heardSinceTick = new TreeSet<>();

  SilenceTracker() {}

  void onContact(NodeId node) {
    heardSinceTick.add(node);
    silentSinceNanos.remove(node);
  }

  /**
   * Ends a heartbeat interval. A silence begins at the tick that detects it, so that a pause of the
   * leader does not count against the members that responded before the pause.
   */
  void onHeartbeatTick(boolean leading, List<NodeId> members, Now now) {
    if (leading) {
      silentSinceNanos.keySet().retainAll(members);
      for (NodeId member : members) {
        if (!heardSinceTick.contains(member)) {
          silentSinceNanos.putIfAbsent(member, now.monotonicNanos());
        }
      }
    }
    heardSinceTick.clear();
  }

  boolean isSilent(NodeId node) {
    return silentSinceNanos.containsKey(node);
  }

  /** Returns true if the node had been silent for at least {@code nanos} at the given time. */
  boolean isSilentFor(NodeId node, long nanos, long atNanos) {
    Long sinceNanos = silentSinceNanos.get(node);
    return sinceNanos != null && atNanos - sinceNanos >= nanos;
  }

  /** Returns the duration of each silence, for a heartbeat. */
  public Map<NodeId, Long> silentMillis(Now now) {
    Map<NodeId, Long> millis = new TreeMap<>();
    silentSinceNanos.forEach(
        (node, since) -> millis.put(node, (now.monotonicNanos() - since) / NANOS_PER_MILLI));
    return millis;
  }

  /** Replaces what this replica knows with the report in the leader's heartbeat. */
  public void adopt(Map<NodeId, Long> silentMillis, Now now) {
    silentSinceNanos.clear();
    silentMillis.forEach((node, millis) ->
        silentSinceNanos.put(node, now.monotonicNanos() - millis * NANOS_PER_MILLI));
  }
}
