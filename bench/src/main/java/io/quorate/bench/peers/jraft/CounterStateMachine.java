// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.peers.jraft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import io.quorate.bench.compare.BenchmarkStateMachine;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Adapts the counter state machine to SOFAJRaft. One thread applies commands, while other threads
 * run queries.
 */
final class CounterStateMachine extends StateMachineAdapter {
  private final BenchmarkStateMachine counters;
  private volatile long applied;

  CounterStateMachine(BenchmarkStateMachine counters) {
    this.counters = counters;
  }

  @Override
  public void onApply(Iterator entries) {
    while (entries.hasNext()) {
      ByteBuffer data = entries.getData();
      byte[] command = new byte[data.remaining()];
      data.duplicate().get(command);
      byte[] answer = counters.applyLocked(command);
      applied = entries.getIndex();
      // Only the replica that received the command has a caller to respond to.
      @Nullable Closure done = entries.done();
      if (done instanceof WriteClosure write) {
        write.answer(answer);
      }
      if (done != null) {
        done.run(Status.OK());
      }
      entries.next();
    }
  }

  /** Returns the log index of the last applied command. */
  long applied() {
    return applied;
  }
}
