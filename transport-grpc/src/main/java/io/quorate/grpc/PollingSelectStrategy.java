// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc;

import io.grpc.netty.shaded.io.netty.channel.SelectStrategy;
import io.grpc.netty.shaded.io.netty.util.IntSupplier;
import io.quorate.core.runtime.BusyPoller;
import java.util.function.BooleanSupplier;

/** Lets one event loop poll its sockets and tasks for as long as its {@link BusyPoller} allows. */
final class PollingSelectStrategy implements SelectStrategy {
  private final BusyPoller poller;
  private final BooleanSupplier hasNewTasks;
  private boolean blocked;

  /**
   * Creates the strategy.
   *
   * @param hasNewTasks finds the tasks that arrive during a poll, which Netty runs without notice
   */
  PollingSelectStrategy(BusyPoller poller, BooleanSupplier hasNewTasks) {
    this.hasNewTasks = hasNewTasks;
    this.poller = poller;
  }

  @Override
  public int calculateStrategy(IntSupplier selectNow, boolean hasTasks) throws Exception {
    if (hasTasks || blocked) {
      poller.onWork();
    }
    blocked = !hasTasks && !poller.shouldPoll();
    if (blocked) {
      return SELECT;
    }
    int ready = selectNow.get();
    if (ready > 0 || hasNewTasks.getAsBoolean()) {
      poller.onWork();
    }
    // After 512 results of 0, Netty 4.1 would assume that the selector is broken.
    return hasTasks || ready > 0 ? ready : CONTINUE;
  }
}
