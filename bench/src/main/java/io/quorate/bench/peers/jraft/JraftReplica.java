// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.peers.jraft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.core.NodeImpl;
import io.quorate.bench.compare.BenchmarkStateMachine;
import io.quorate.bench.compare.Replica;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;

/**
 * An in-process SOFAJRaft node. It reports no metrics, because SOFAJRaft's metrics are not
 * comparable with Quorate's.
 */
final class JraftReplica implements Replica {
  private final RaftGroupService service;
  private final Node node;
  private final CounterStateMachine machine;

  JraftReplica(RaftGroupService service, Node node, CounterStateMachine machine) {
    this.service = service;
    this.node = node;
    this.machine = machine;
  }

  @Override
  public Status status() {
    return new Status(node.isLeader(false), 0, machine.applied());
  }

  @Override
  public byte[] clientStats() {
    return machine.answer(BenchmarkStateMachine.clientStats());
  }

  /**
   * Closes the connections, then stops the node in the background. A leader that shuts down while
   * connected would ask a follower to start an election immediately.
   */
  @Override
  public CompletableFuture<Void> abort() {
    service.getRpcServer().shutdown();
    if (node instanceof NodeImpl raft) {
      raft.getRpcService().shutdown();
    }
    return CompletableFuture.runAsync(
        this::stop, task -> Thread.ofPlatform().name("jraft-abort").daemon().start(task));
  }

  private void stop() {
    try {
      service.shutdown();
    } catch (RejectedExecutionException e) {
      // The first shutdown tried to transfer leadership over the closed connections. The node has
      // now stepped down, so a second shutdown skips the transfer.
      service.shutdown();
    }
    try {
      service.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
