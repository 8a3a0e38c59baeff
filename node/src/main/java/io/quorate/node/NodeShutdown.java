// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.core.runtime.ProcessResource;
import io.quorate.core.runtime.ProcessResources;
import io.quorate.core.runtime.ReplicaContext;
import io.quorate.core.runtime.ReplicaLogger;
import io.quorate.core.runtime.SharedTimer;
import io.quorate.core.runtime.ThreadPools;
import io.quorate.core.runtime.replica.Replica;
import io.quorate.core.runtime.switching.ReplicaLifecycle;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/** Runs the steps of a shutdown that can hang on a disk, and limits the caller's wait for them. */
record NodeShutdown(QuorateConfig config, ReplicaContext context, ProcessResources resources) {
  private static final ProcessResource<ExecutorService> THREADS =
      ProcessResource.cached("quorate-close");

  /**
   * Applies if the shorter timeouts of a graceful shutdown cannot fire, because its thread hangs.
   */
  private static final Duration PREPARE_TIMEOUT = Duration.ofSeconds(7);

  private static final Duration DISK_TIMEOUT = Duration.ofSeconds(10);

  /** See {@link ReplicaLifecycle#prepareShutdown}. */
  void prepare(ReplicaLifecycle replica) {
    CountDownLatch prepared = new CountDownLatch(1);
    Duration timeout = PREPARE_TIMEOUT.plus(config.replica().shutdownHashTimeout());
    execute(
        () -> replica.prepareShutdown(config.replica().shutdownHashTimeout(), prepared::countDown));
    try {
      if (!prepared.await(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
        log().info("the graceful shutdown timed out after {}", timeout);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Stops the replica. Its files stay locked until all writes have ended or were abandoned. */
  void close(ReplicaLifecycle replica, NodeEnvironment environment, Runnable release) {
    Replica running = replica.replica();
    CompletableFuture<Boolean> closed =
        CompletableFuture.supplyAsync(
            () -> {
              replica.close();
              release.run();
              return true;
            },
            this::execute);
    Duration timeout = DISK_TIMEOUT.plus(config.replica().stateMachine().applyTimeout());
    while (!await(closed, timeout)) {
      // The process may exit next, which must not cut off a rescue snapshot.
      if (running == null || !running.hasLostBucket()) {
        log()
            .warn(
                "the disk or a snapshot still hangs after {} s. {} stays locked until it responds",
                timeout.toSeconds(),
                config.dataDirectory());
        environment.network().close();
        return;
      }
    }
  }

  private boolean await(CompletableFuture<Boolean> closed, Duration timeout) {
    CompletableFuture<Boolean> outcome = closed.copy();
    Future<?> timer =
        SharedTimer.of(resources).schedule(timeout.toNanos(), () -> outcome.complete(false));
    try {
      return outcome.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    } finally {
      timer.cancel(false);
    }
  }

  private void execute(Runnable step) {
    if (ReplicaContext.current().equals(context)) {
      step.run(); // Another thread would wait for the actor that is calling.
      return;
    }
    executeLater(step);
  }

  /** Runs a blocking step on another thread. */
  void executeLater(Runnable step) {
    ClassLoader loader = Thread.currentThread().getContextClassLoader();
    resources
        .get(THREADS)
        .execute(() -> {
          ThreadPools.setContext("quorate-close", loader);
          context.run(step);
        });
  }

  private Logger log() {
    return ReplicaLogger.of(QuorateNode.class, context);
  }
}
