// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.peers.aeron;

import io.aeron.driver.MediaDriver;
import io.quorate.bench.compare.BenchmarkStateMachine;
import io.quorate.bench.compare.Replica;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.agrona.CloseHelper;
import org.jspecify.annotations.Nullable;

/**
 * An in-process member of an Aeron cluster. It reports no metrics, because Aeron's metrics are not
 * comparable with Quorate's.
 */
final class AeronReplica implements Replica {
  private final CounterService service;
  private final List<AutoCloseable> parts = new ArrayList<>();
  private @Nullable MediaDriver driver;

  AeronReplica(CounterService service) {
    this.service = service;
  }

  /** Takes ownership of the media driver. */
  void driver(MediaDriver driver) {
    this.driver = driver;
  }

  /** Takes ownership of a component. Components are closed in reverse order. */
  void part(AutoCloseable part) {
    parts.add(part);
  }

  @Override
  public Status status() {
    return new Status(service.isLeader(), 0, service.applied());
  }

  @Override
  public byte[] clientStats() {
    return service.answer(BenchmarkStateMachine.clientStats());
  }

  /**
   * Stops the media driver first, and then the other components in the background. The order
   * matters, because closing the log while the driver is running would notify the followers.
   */
  @Override
  public CompletableFuture<Void> abort() {
    CloseHelper.close(AeronContender.QUIET, driver);
    List<AutoCloseable> rest = new ArrayList<>(parts);
    Collections.reverse(rest);
    return CompletableFuture.runAsync(
        () -> CloseHelper.closeAll(AeronContender.QUIET, rest),
        task -> Thread.ofPlatform().name("aeron-abort").daemon().start(task));
  }
}
