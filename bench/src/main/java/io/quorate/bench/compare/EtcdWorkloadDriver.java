// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import io.quorate.core.log.Bytes;

/** Generates the usual requests for etcd, and checks the version of each key as its counter. */
final class EtcdWorkloadDriver extends IncrementDriver {
  EtcdWorkloadDriver(CompareOptions options) {
    super(options);
  }

  @Override
  byte[] increment(int client, int key, long number) {
    return BenchmarkStateMachine.command(client, key, number, options.payloadBytes());
  }

  @Override
  public byte[] query(int client, int key) {
    return BenchmarkStateMachine.valueOf(key);
  }

  @Override
  long decodeCounter(byte[] result) {
    return Bytes.getLong(result, 0);
  }
}
