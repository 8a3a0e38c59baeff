// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import java.util.List;

/** Sends the usual requests to the echo server, which has no state that could be checked. */
final class EchoWorkloadDriver extends CounterWorkloadDriver {
  EchoWorkloadDriver(CompareOptions options) {
    super(options);
  }

  @Override
  public long onResult(int key, boolean read, byte[] result) {
    return 0;
  }

  @Override
  public HistoryValidationResult verify(List<ClientCallRecorder> clients, ClusterUnderTest group) {
    return new HistoryValidationResult(
        0,
        true,
        0,
        0,
        true,
        List.of(),
        List.of("linearizable", "lost", "duplicates", "statesAgree"));
  }
}
