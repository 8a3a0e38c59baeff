// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.peer;

import io.quorate.api.NodeId;
import io.quorate.core.group.Member;
import io.quorate.core.group.MemberAddresses;
import io.quorate.core.runtime.ReplicaLogger;
import io.quorate.grpc.mux.ChannelPool;
import io.quorate.node.config.Endpoint;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The current set of peers, with the link and dialer for each, and what those share. */
final class PeerRegistry {
  private static final Logger log = ReplicaLogger.of(PeerRegistry.class);

  final PeerConfig config;
  final ChannelPool channels;
  final InboundMessageHandler inbox;
  final TransportStats stats;
  private final SortedMap<NodeId, PeerLink> links = new ConcurrentSkipListMap<>();
  private final Map<NodeId, PeerDialer> dialers = new TreeMap<>(); // guarded by this
  private volatile SortedMap<NodeId, Endpoint> addresses;
  private List<Member> latest = List.of(); // guarded by this
  private boolean started; // guarded by this
  private boolean closed; // guarded by this

  /**
   * Creates a registry that uses the configured members, until the replica reports a different
   * membership.
   */
  PeerRegistry(
      PeerConfig config, ChannelPool channels, InboundMessageHandler inbox, TransportStats stats) {
    this.channels = channels;
    this.config = config;
    this.inbox = inbox;
    this.stats = stats;
    this.addresses = config.members();
    config.members().forEach(this::add);
  }

  private synchronized void add(NodeId node, Endpoint endpoint) {
    if (closed || node.equals(config.self())) {
      return;
    }
    PeerDialer dialer = new PeerDialer(this, admit(node), endpoint);
    PeerDialer before = dialers.put(node, dialer);
    if (before != null) {
      before.close();
    }
    if (started) {
      // A newly added peer may no longer be trying to connect to this replica.
      dialer.dial();
    }
  }

  synchronized void start() {
    started = true;
    dialers.values().forEach(PeerDialer::start);
    if (config.generation() == 0) {
      dialAnnouncedMembers();
    }
  }

  /** Updates the membership, connecting to new members and disconnecting from removed ones. */
  synchronized void updateMembers(List<Member> members) {
    latest = List.copyOf(members);
    updateAddresses(members);
    dialAnnouncedMembers();
  }

  /**
   * Immediately connects to disconnected members whose address is included in the membership,
   * instead of waiting for them to connect. This is needed because S3 replicas remove a member that
   * shuts down and stop dialing it. If that member waited to be dialed after a restart, it would
   * receive no heartbeats and could depose a healthy leader.
   */
  private void dialAnnouncedMembers() {
    for (Member member : latest) {
      PeerDialer dialer = dialers.get(member.node());
      if (dialer != null && !member.address().isEmpty()) {
        dialer.skipRetryDelay();
      }
    }
  }

  private void updateAddresses(List<Member> members) {
    SortedMap<NodeId, Endpoint> before = addresses;
    SortedMap<NodeId, Endpoint> now =
        new MemberAddresses<>(config.members(), PeerRegistry::parse).afterChange(before, members);
    if (now.equals(before)) {
      return;
    }
    addresses = Collections.unmodifiableSortedMap(now);
    for (NodeId node : List.copyOf(links.keySet())) {
      if (members.stream().noneMatch(member -> member.node().equals(node))) {
        drop(node);
      }
    }
    now.forEach((node, endpoint) -> {
      if (!endpoint.equals(before.get(node)) || !links.containsKey(node)) {
        add(node, endpoint);
      }
    });
  }

  private static @Nullable Endpoint parse(String address) {
    try {
      return Endpoint.parse(address);
    } catch (IllegalArgumentException e) {
      log.warn("ignoring the invalid member address {}: {}", address, e.getMessage());
      return null;
    }
  }

  private void drop(NodeId node) {
    PeerDialer dialer = dialers.remove(node);
    if (dialer != null) {
      dialer.close();
    }
    PeerLink link = links.remove(node);
    if (link != null) {
      link.close();
    }
  }

  /** Returns the link to a peer, or null if the peer is unknown. */
  @Nullable PeerLink link(NodeId node) {
    return links.get(node);
  }

  /** Returns the link to an accepted peer, creating it if the peer was unknown. */
  PeerLink admit(NodeId node) {
    return links.computeIfAbsent(node, peer -> new PeerLink(config.context(), peer, stats));
  }

  SortedMap<NodeId, PeerLink> links() {
    return links;
  }

  /** Returns the addresses of all members, including this replica. */
  SortedMap<NodeId, Endpoint> addresses() {
    return addresses;
  }

  /**
   * Handles the end of a stream, and returns true if that has disconnected its peer. A peer that
   * was removed may have a new link by now.
   */
  boolean onStreamEnded(PeerLink link, PeerStream stream) {
    PeerLink current = links.getOrDefault(link.peer(), link);
    return link.onStreamEnded(stream) && (current == link || !current.isConnected());
  }

  /** Resumes dialing a peer after its inbound connection is lost. */
  void onConnectionLost(NodeId node) {
    PeerDialer dialer = dialer(node);
    if (dialer != null) {
      dialer.resume();
    }
  }

  /**
   * Dials a member immediately after rejecting an inbound connection that claimed to be from that
   * member. Dialing shows which process is actually running at the member's address.
   */
  void onInboundRejected(NodeId node) {
    PeerDialer dialer = dialer(node);
    if (dialer != null) {
      dialer.skipRetryDelay();
    }
  }

  private synchronized @Nullable PeerDialer dialer(NodeId node) {
    return dialers.get(node);
  }

  void close() {
    List<PeerDialer> ending;
    synchronized (this) {
      closed = true;
      ending = List.copyOf(dialers.values());
    }
    ending.forEach(PeerDialer::close);
    links.values().forEach(PeerLink::close);
  }
}
