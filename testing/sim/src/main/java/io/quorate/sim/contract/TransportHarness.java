// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import io.quorate.api.NodeId;
import io.quorate.core.port.MessageCodec;
import io.quorate.core.port.Transport;
import java.io.IOException;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/** A test network that connects the replicas {@code a}, {@code b} and {@code c} of one group. */
public interface TransportHarness extends AutoCloseable {

  /**
   * Opens the transport of a replica without starting it. Reopening a closed transport simulates a
   * restart at the same address.
   */
  Transport open(NodeId self, MessageCodec codec) throws IOException;

  /** Returns true if concurrent calls are supported, or false for a single-threaded simulation. */
  default boolean threaded() {
    return true;
  }

  /**
   * Waits until a condition holds. The condition may be evaluated any number of times.
   *
   * @return false if the wait timed out
   */
  default boolean await(BooleanSupplier condition) {
    return Await.poll(Duration.ofSeconds(20), 1_000_000, condition);
  }

  /** Releases the addresses of the replicas. */
  @Override
  void close() throws IOException;
}
