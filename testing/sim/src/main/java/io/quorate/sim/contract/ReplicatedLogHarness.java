// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import io.quorate.api.ReplicatedLog;
import io.quorate.api.watch.Event;
import io.quorate.api.watch.Watch;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/** A running group with a {@link ContractTestStateMachine} on each replica. */
public interface ReplicatedLogHarness extends AutoCloseable {

  /** Returns a new client, which is closed with the group. */
  ReplicatedLog client();

  /**
   * Waits for a future and returns its value.
   *
   * @throws CompletionException if the future fails
   */
  default <T> T get(CompletableFuture<T> future) {
    return future.orTimeout(60, TimeUnit.SECONDS).join();
  }

  /** Waits for the next event. */
  default Event next(Watch watch) {
    try {
      return Objects.requireNonNull(
          watch.next(Duration.ofSeconds(60)), "timed out after 60 s waiting for an event");
    } catch (InterruptedException e) {
      throw new IllegalStateException("interrupted", e);
    }
  }

  /**
   * Injects a fault that the group and its clients must tolerate, such as pausing the leader, and
   * returns immediately. The default implementation does nothing.
   */
  default void injectFault() {}

  /** Stops all replicas and closes all clients. */
  @Override
  void close();
}
