// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.workload;

import io.quorate.api.SessionOptions;
import io.quorate.api.SessionOptions.Order;
import io.quorate.core.log.CommandKind;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.port.ReplyUtils;
import io.quorate.core.port.SubmitRequest;
import io.quorate.core.session.Nonce;
import io.quorate.core.session.OpenSessionCommand;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.world.World;
import java.time.Duration;

/**
 * A client that opens a session and never uses it, to check that consensus time advances. The
 * session must eventually expire.
 */
public final class IdleSessionClient {
  private static final long RETRY_DELAY_NANOS = 20_000_000;

  /**
   * The time to wait before retrying the request. Retries are needed because no response arrives if
   * the leader crashes.
   */
  private static final long REQUEST_TIMEOUT_NANOS = 2_000_000_000;

  private final World world;
  private final SimCluster cluster;
  private final byte[] request;
  private boolean opened;
  private int maxSessions;

  /** Opens the session as soon as there is a leader. */
  public IdleSessionClient(World world, SimCluster cluster, Duration expiry) {
    this.world = world;
    this.cluster = cluster;
    this.request =
        OpenSessionCommand.encodeRequest(
            new Nonce(world.now(), 1), new SessionOptions(Order.SUBMISSION, expiry));
    open();
  }

  /**
   * Returns true once the session has expired, which is detected by a drop in the leader's session
   * count.
   */
  public boolean isExpired() {
    SimNode leader = cluster.leader();
    ReplicaReport report = !opened || leader == null ? null : leader.report();
    if (report == null) {
      return false;
    }
    maxSessions = Math.max(maxSessions, report.sessions());
    return report.sessions() < maxSessions;
  }

  private void open() {
    SimNode leader = cluster.leader();
    if (opened) {
      return;
    }
    world.after(leader == null ? RETRY_DELAY_NANOS : REQUEST_TIMEOUT_NANOS, this::open);
    if (leader != null) {
      leader.send(handler ->
          handler.submit(
              SubmitRequest.of(CommandKind.OPEN_SESSION, request),
              ReplyUtils.onReply(succeeded -> opened |= succeeded),
              0));
    }
  }
}
