// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.workload;

import io.quorate.api.SessionOptions;
import io.quorate.api.SessionOptions.Order;
import io.quorate.core.log.CommandKind;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.session.Nonce;
import io.quorate.core.session.OpenSession;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.world.World;
import java.time.Duration;

/**
 * A client that opens a session and then goes silent. If the session never expires, consensus time
 * is not advancing.
 */
public final class DeadClient implements ReplySink {
  private static final long AGAIN_NANOS = 20_000_000;

  /** Timeout before a retry, because the response is lost if the leader crashes. */
  private static final long PATIENCE_NANOS = 2_000_000_000;

  private final World world;
  private final SimCluster cluster;
  private final byte[] request;
  private boolean opened;
  private int most;

  /** Opens the session as soon as there is a leader. */
  public DeadClient(World world, SimCluster cluster, Duration expiry) {
    this.world = world;
    this.cluster = cluster;
    this.request =
        OpenSession.request(
            new Nonce(world.now(), 1), new SessionOptions(Order.SUBMISSION, expiry));
    open();
  }

  /** Returns true if the session count has dropped below its peak since this session opened. */
  public boolean isForgotten() {
    SimNode leader = cluster.leader();
    ReplicaReport report = !opened || leader == null ? null : leader.report();
    if (report == null) {
      return false;
    }
    most = Math.max(most, report.sessions());
    return report.sessions() < most;
  }

  private void open() {
    SimNode leader = cluster.leader();
    if (opened) {
      return;
    }
    world.after(leader == null ? AGAIN_NANOS : PATIENCE_NANOS, this::open);
    if (leader != null) {
      leader.ask(door -> {
        door.submit(CommandKind.OPEN_SESSION, 0, 0, 0, request, 0, request.length, this, 0);
        door.flush();
      });
    }
  }

  @Override
  public void done(long tag, long index, long epoch, byte[] result) {
    opened = true;
  }

  @Override
  public void refused(long tag, Refusal why) {
    // A retry is already scheduled.
  }

  @Override
  public void flush() {}
}
