// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.metrics.ConsensusMetrics;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.runtime.RuntimeLimits;
import io.quorate.core.runtime.shared.ApplyQueue;
import io.quorate.core.runtime.shared.ReplicaEventQueue;
import io.quorate.core.runtime.shared.ReplicaEventQueue.AdminCall;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PendingRequestsTest {
  private record RefusalCollector(List<Refusal> all) implements ReplySink {
    @Override
    public void done(long tag, long index, long epoch, byte[] result) {
      throw new AssertionError("expected a refusal, got a result");
    }

    @Override
    public void refused(long tag, Refusal refusal) {
      all.add(refusal);
    }

    @Override
    public void flush() {}
  }

  @Test
  void adminRequestInProgressIsIndeterminateWhenReplicaHalts() {
    ConsensusMetrics metrics = new ConsensusMetrics();
    ReplicaEventQueue queue = new ReplicaEventQueue(RuntimeLimits.DEFAULT, metrics);
    PendingRequests calls =
        new PendingRequests(queue, new ApplyQueue(), Duration.ofSeconds(1), metrics);
    RefusalCollector sink = new RefusalCollector(new ArrayList<>());
    calls.add(new AdminCall(new AdminCommand.TransferLeadership(null), sink, 1));

    calls.rejectAll(Refusal.of(RefusalCode.HALTED, "the disk failed"));

    assertThat(sink.all())
        .containsExactly(Refusal.of(RefusalCode.INDETERMINATE, "the disk failed"));
  }
}
