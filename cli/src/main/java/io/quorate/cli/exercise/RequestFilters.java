// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.exercise;

import io.quorate.api.NodeId;
import io.quorate.core.log.CorruptEntry;
import io.quorate.core.log.Entry;
import io.quorate.core.port.MessageCodec.WireMessage;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.net.SimNetwork.Frame;
import io.quorate.sim.net.SimNetwork.Interceptor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Network faults that depend on the entries in an AppendEntries request. */
final class RequestFilters {
  private RequestFilters() {}

  /**
   * Drops the requests that would give a server an entry of a later term. Those that leave a gap in
   * its log arrive, because the leader needs their rejection to find the right index.
   */
  static Interceptor withholdAfterTerm(SimCluster cluster, long term) {
    Map<NodeId, Long> delivered = new HashMap<>();
    return (from, to, frame) -> {
      for (int i = 0; i < frame.messages().size(); i++) {
        List<Entry> entries = entriesOf(frame.messages().get(i));
        // The receiver's last index once it has handled the requests that were delivered to it.
        long last = Math.max(cluster.node(to).disk().lastSlot(), delivered.getOrDefault(to, 0L));
        if (!entries.isEmpty() && entries.getFirst().slot() <= last + 1) {
          if (entries.getLast().epoch() > term) {
            continue;
          }
          delivered.merge(to, entries.getLast().slot(), Math::max);
        }
        cluster.network().deliver(from, to, single(frame, i, frame.messages().get(i)));
      }
      return true;
    };
  }

  /**
   * Removes the entries from the first request that matches the receiver's log. The result is a
   * valid heartbeat, which followers must handle even if this solution's leader never sends one.
   */
  static Interceptor stripOnce(SimCluster cluster, SimNode receiver) {
    return (from, to, frame) -> {
      for (int i = 0; to.equals(receiver.id()) && i < frame.messages().size(); i++) {
        WireMessage request = frame.messages().get(i);
        List<Entry> entries = entriesOf(request);
        if (!entries.isEmpty() && holdsParent(receiver, entries.getFirst())) {
          cluster.network().intercept(null);
          cluster
              .network()
              .deliver(from, to, single(frame, i, new WireMessage(request.head(), List.of())));
          return true;
        }
      }
      return false;
    };
  }

  private static boolean holdsParent(SimNode node, Entry entry) {
    return entry.slot() == 1 || node.disk().holds(entry.slot() - 1, entry.parentHash());
  }

  private static Frame single(Frame frame, int i, WireMessage message) {
    return new Frame(
        List.of(message),
        List.of(frame.names().get(i)),
        List.of(frame.shown().get(i)),
        frame.clock(),
        frame.sender());
  }

  private static List<Entry> entriesOf(WireMessage message) {
    List<Entry> entries = new ArrayList<>();
    for (byte[] attachment : message.attachments()) {
      try {
        entries.add(Entry.decode(attachment));
      } catch (CorruptEntry e) {
        throw new IllegalStateException("an attachment of a message is not a log entry", e);
      }
    }
    return entries;
  }
}
