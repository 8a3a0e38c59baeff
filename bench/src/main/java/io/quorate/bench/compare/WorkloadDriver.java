// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import java.util.List;

/**
 * Generates the requests for one benchmark run and verifies their results. Implementations are
 * called concurrently by multiple clients.
 */
interface WorkloadDriver {
  /** Returns a client's next command. {@code number} counts the client's commands from 1. */
  byte[] command(int client, int key, long number);

  byte[] query(int client, int key);

  /** Processes a successful call's result, and returns the value to record in the history. */
  long onResult(int key, boolean read, byte[] result);

  /** Checks the history and the final state after the load has stopped. */
  HistoryValidationResult verify(List<ClientCallRecorder> clients, ClusterUnderTest group);
}
