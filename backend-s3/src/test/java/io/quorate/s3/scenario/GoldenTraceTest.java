// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.scenario;

import io.quorate.core.protocol.ObjectRequest;
import io.quorate.s3.world.S3SimBackends;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.contract.GoldenTrace;
import io.quorate.sim.objectstore.Hold;
import io.quorate.sim.scenario.Scenario;
import io.quorate.sim.workload.KvClient.Pending;
import java.time.Duration;

/** Compares the protocol's traces with golden files. */
final class GoldenTraceTest implements GoldenTrace {
  @Override
  public SimBackend backend() {
    return S3SimBackends.randomized().ordinarily();
  }

  /** Followers that have never heard from the leader would keep it through the bucket. */
  @Override
  public void awaitHeartbeats(Scenario s) {
    s.run(Duration.ofSeconds(1));
  }

  @Override
  public void injectDataLoss(Scenario s, TraceRecorder recorder) {
    Hold slot = s.bucket().holdNext(each -> each.request() instanceof ObjectRequest.Create);
    Pending write = s.client(1).put(1, 4);
    s.until(slot::holds, ELECTION_TIMEOUT, "the write to the store is in flight");
    slot.releaseSilently();
    s.await(write);
    s.untilEqual();
    recorder.endSection("The store executes a write, but the response is lost", s);
  }
}
