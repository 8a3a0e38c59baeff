// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.loop;

import io.quorate.api.NodeId;
import io.quorate.core.group.GroupView;
import io.quorate.core.log.LogView;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ReplicaCore;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.core.protocol.ServingView;
import java.util.function.Predicate;

/** A wrapper that intercepts {@code restore} and {@code step}, and forwards all other calls. */
public abstract class ForwardingCore implements ReplicaCore {
  protected final ReplicaCore core;

  protected ForwardingCore(ReplicaCore core) {
    this.core = core;
  }

  @Override
  public void restoreMembers(GroupView committed) {
    core.restoreMembers(committed);
  }

  @Override
  public void onClientRequest(Now now) {
    core.onClientRequest(now);
  }

  @Override
  public void expediteElection(Now now) {
    core.expediteElection(now);
  }

  @Override
  public long deadlineNanos() {
    return core.deadlineNanos();
  }

  @Override
  public void gathered(int commands) {
    core.gathered(commands);
  }

  @Override
  public boolean saturated(boolean full, Now now) {
    return core.saturated(full, now);
  }

  @Override
  public String withoutRoom() {
    return core.withoutRoom();
  }

  @Override
  public LogView log() {
    return core.log();
  }

  @Override
  public ReplicaStatus status() {
    return core.status();
  }

  @Override
  public boolean isIdle(Predicate<NodeId> reachable) {
    return core.isIdle(reachable);
  }

  @Override
  public long roundTripNanos(NodeId follower) {
    return core.roundTripNanos(follower);
  }

  @Override
  public void onPeerAlive(NodeId peer, long atNanos) {
    core.onPeerAlive(peer, atNanos);
  }

  @Override
  public long idleDeadlineNanos() {
    return core.idleDeadlineNanos();
  }

  @Override
  public void onServingChanged(ServingView view) {
    core.onServingChanged(view);
  }
}
