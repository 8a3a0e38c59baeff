// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.peers.jraft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import io.quorate.bench.compare.BenchmarkStateMachine;
import java.nio.ByteBuffer;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Handles client calls. Appends commands to the log, and serves queries using ReadIndex. */
final class RequestProcessor implements RpcProcessor<RpcMessage> {
  private final Supplier<@Nullable Node> node;
  private final BenchmarkStateMachine counters;

  RequestProcessor(Supplier<@Nullable Node> node, BenchmarkStateMachine counters) {
    this.node = node;
    this.counters = counters;
  }

  @Override
  public void handleRequest(RpcContext caller, RpcMessage call) {
    Node raft = node.get();
    if (raft == null || !raft.isLeader(false)) {
      caller.sendResponse(notLeader(raft));
    } else if (call.kind() == RpcMessage.WRITE) {
      raft.apply(new Task(ByteBuffer.wrap(call.body()), new WriteClosure(caller)));
    } else {
      raft.readIndex(new byte[0], new Read(caller, call.body()));
    }
  }

  private static RpcMessage notLeader(@Nullable Node raft) {
    @Nullable PeerId leader = raft == null ? null : raft.getLeaderId();
    String address = leader == null || leader.isEmpty() ? "" : leader.toString();
    return new RpcMessage(RpcMessage.NOT_LEADER, address);
  }

  /**
   * Runs on the network thread, because the handler does not block, and the user guide advises
   * against sharing the protocol's thread pool.
   */
  @Override
  public Executor executor() {
    return Runnable::run;
  }

  @Override
  public String interest() {
    return RpcMessage.class.getName();
  }

  private final class Read extends ReadIndexClosure {
    private final RpcContext caller;
    private final byte[] query;

    Read(RpcContext caller, byte[] query) {
      this.caller = caller;
      this.query = query;
    }

    @Override
    public void run(Status status, long index, byte[] context) {
      caller.sendResponse(
          status.isOk()
              ? new RpcMessage(RpcMessage.ANSWER, counters.queryLocked(query))
              : new RpcMessage(RpcMessage.UNCLEAR, String.valueOf(status)));
    }
  }
}
