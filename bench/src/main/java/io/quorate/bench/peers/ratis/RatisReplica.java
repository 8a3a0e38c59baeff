// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.peers.ratis;

import io.quorate.bench.compare.BenchmarkStateMachine;
import io.quorate.bench.compare.Replica;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;

/**
 * An in-process Ratis server. It reports no metrics, because Ratis's metrics are not comparable
 * with Quorate's.
 */
final class RatisReplica implements Replica {
  private final RaftServer server;
  private final RaftGroupId group;
  private final CounterStateMachine machine;

  RatisReplica(RaftServer server, RaftGroupId group, CounterStateMachine machine) {
    this.server = server;
    this.group = group;
    this.machine = machine;
  }

  @Override
  public Status status() {
    try {
      DivisionInfo info = server.getDivision(group).getInfo();
      return new Status(
          info.isLeader() && info.isLeaderReady(),
          info.getCurrentTerm(),
          info.getLastAppliedIndex());
    } catch (IOException e) {
      throw new IllegalStateException("cannot read the status of the Ratis group: " + e, e);
    }
  }

  @Override
  public byte[] clientStats() {
    return machine.answer(BenchmarkStateMachine.clientStats());
  }

  /**
   * Closes the connections first, so that the server cannot notify followers or respond to clients,
   * and then stops it. This is the closest that an in-process Ratis server can get to a crash. Both
   * steps block, so they run in the background.
   */
  @Override
  public CompletableFuture<Void> abort() {
    return CompletableFuture.runAsync(
        () -> {
          closeQuietly(server.getServerRpc());
          closeQuietly(server);
        },
        task -> Thread.ofPlatform().name("ratis-abort").daemon().start(task));
  }

  private static void closeQuietly(AutoCloseable part) {
    try {
      part.close();
    } catch (Exception e) {
      // Ignore the error, because the server is being aborted.
    }
  }
}
