// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.peers.jraft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RpcContext;
import org.jspecify.annotations.Nullable;

/** The completion callback of a command, which responds to its caller. */
final class WriteClosure implements Closure {
  private final RpcContext caller;
  private byte @Nullable [] answer;

  WriteClosure(RpcContext caller) {
    this.caller = caller;
  }

  void answer(byte[] bytes) {
    answer = bytes;
  }

  @Override
  public void run(Status status) {
    caller.sendResponse(response(status));
  }

  private RpcMessage response(Status status) {
    byte[] bytes = answer;
    if (status.isOk() && bytes != null) {
      return new RpcMessage(RpcMessage.ANSWER, bytes);
    }
    if (status.getRaftError() == RaftError.EBUSY) {
      return new RpcMessage(RpcMessage.BUSY, new byte[0]);
    }
    // The outcome is unknown, because a leader that steps down returns the same error whether or
    // not it has appended the command.
    return new RpcMessage(RpcMessage.UNCLEAR, String.valueOf(status));
  }
}
