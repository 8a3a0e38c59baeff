// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.jmh;

import io.quorate.api.ReplicatedLog;

/** Three running replicas and a client. */
interface BenchmarkCluster extends AutoCloseable {
  /** Returns the client. Its first call completes after a leader has been elected. */
  ReplicatedLog client();

  /** Stops the client and the replicas, and deletes their data. */
  @Override
  void close();
}
