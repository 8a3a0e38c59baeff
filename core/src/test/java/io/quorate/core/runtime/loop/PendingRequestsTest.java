// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.metrics.ConsensusMetrics;
import io.quorate.core.port.ReplyUtils;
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

  @Test
  void adminRequestInProgressIsIndeterminateWhenReplicaHalts() {
    ConsensusMetrics metrics = new ConsensusMetrics();
    ReplicaEventQueue queue = new ReplicaEventQueue(RuntimeLimits.DEFAULT, metrics);
    PendingRequests calls =
        new PendingRequests(queue, new ApplyQueue(), Duration.ofSeconds(1), metrics);
    List<Object> replies = new ArrayList<>();
    var sink = ReplyUtils.sink(replies::add, replies::add);
    calls.add(new AdminCall(new AdminCommand.TransferLeadership(null), sink, 1));

    calls.rejectAll(Refusal.of(RefusalCode.HALTED, "the disk failed"));

    assertThat(replies).containsExactly(Refusal.of(RefusalCode.INDETERMINATE, "the disk failed"));
  }
}
