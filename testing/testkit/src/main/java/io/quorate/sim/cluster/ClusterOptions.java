// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.core.runtime.RuntimeLimits;
import io.quorate.core.session.SessionLimits;
import io.quorate.sim.net.LinkProfile;
import io.quorate.sim.objectstore.StoreOptions;

/**
 * The properties of a simulated cluster before any fault is injected.
 *
 * @param nodes number of replicas, named n1, n2, …
 * @param peerLink baseline behavior of links between replicas
 * @param clientLink baseline behavior of links between clients and replicas
 * @param syncLeastNanos minimum sync latency
 * @param syncMeanNanos mean additional sync latency
 * @param turnMeanNanos mean delay between waking an actor and its turn
 * @param clockPpmMax maximum clock drift in either direction, in parts per million
 * @param clockOffsetMaxNanos maximum initial offset of wall clocks
 * @param limits limits of the runtime under test
 * @param sessionLimits limits of the sessions under test
 * @param store options of the object store, if the protocol uses one
 */
public record ClusterOptions(
    int nodes,
    LinkProfile peerLink,
    LinkProfile clientLink,
    long syncLeastNanos,
    long syncMeanNanos,
    long turnMeanNanos,
    long clockPpmMax,
    long clockOffsetMaxNanos,
    RuntimeLimits limits,
    SessionLimits sessionLimits,
    StoreOptions store) {

  /** Returns options for a healthy cluster in one data centre. */
  public static ClusterOptions calm(int nodes) {
    return new ClusterOptions(
        nodes,
        LinkProfile.CALM,
        LinkProfile.CALM,
        200_000,
        300_000,
        5_000,
        50,
        5_000_000,
        RuntimeLimits.DEFAULT,
        SessionLimits.DEFAULT,
        StoreOptions.CALM);
  }

  /** Returns a copy with the given runtime limits. */
  public ClusterOptions withLimits(RuntimeLimits other) {
    return with(nodes, peerLink, clientLink, other, sessionLimits, store);
  }

  /** Returns a copy with the given number of replicas. */
  public ClusterOptions withNodes(int other) {
    return with(other, peerLink, clientLink, limits, sessionLimits, store);
  }

  /** Returns a copy with the given profile for links between replicas. */
  public ClusterOptions withPeerLink(LinkProfile other) {
    return with(nodes, other, clientLink, limits, sessionLimits, store);
  }

  /** Returns a copy with the given object store options. */
  public ClusterOptions withStore(StoreOptions other) {
    return with(nodes, peerLink, clientLink, limits, sessionLimits, other);
  }

  /**
   * Returns a copy with the given command size limit. Raises the limit on in-flight bytes to at
   * least twice that size.
   */
  public ClusterOptions withCommandBytesMax(int bytes) {
    long inFlight = Math.max(limits.inFlightBytesMax(), 2L * bytes);
    return withLimits(
        resize(limits, bytes, inFlight, limits.batchBytesMax(), limits.batchCommandsMax()));
  }

  /** Returns a copy with the given batch limits. */
  public ClusterOptions withBatches(int bytes, int commands) {
    return withLimits(
        resize(limits, limits.commandBytesMax(), limits.inFlightBytesMax(), bytes, commands));
  }

  static RuntimeLimits resize(
      RuntimeLimits original,
      int commandBytes,
      long inFlightBytes,
      int batchBytes,
      int batchCommands) {
    return new RuntimeLimits(
        commandBytes,
        inFlightBytes,
        batchBytes,
        batchCommands,
        original.readsWaitingMax(),
        original.readTimeout(),
        original.inboxMessagesMax(),
        original.applyBacklogBytesMax(),
        original.snapshotEveryLogBytes(),
        original.snapshotsKept(),
        original.tailBytesMax(),
        original.sessionsMax(),
        original.sessionExpireAfter(),
        original.scrubEvery());
  }

  /** Returns a copy with the given session limits. */
  public ClusterOptions withSessionLimits(SessionLimits other) {
    return with(nodes, peerLink, clientLink, limits, other, store);
  }

  /** Returns a copy in which replicas, clients and the object store are about 10 ms apart. */
  public ClusterOptions withDistantNetwork() {
    return with(
        nodes,
        LinkProfile.DISTANT,
        LinkProfile.DISTANT,
        limits,
        sessionLimits,
        StoreOptions.DISTANT);
  }

  private ClusterOptions with(
      int nodes,
      LinkProfile peerLink,
      LinkProfile clientLink,
      RuntimeLimits limits,
      SessionLimits sessionLimits,
      StoreOptions store) {
    return new ClusterOptions(
        nodes,
        peerLink,
        clientLink,
        syncLeastNanos,
        syncMeanNanos,
        turnMeanNanos,
        clockPpmMax,
        clockOffsetMaxNanos,
        limits,
        sessionLimits,
        store);
  }
}
