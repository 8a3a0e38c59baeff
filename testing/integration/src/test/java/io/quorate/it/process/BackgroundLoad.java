// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import io.quorate.api.ReplicatedLog;
import io.quorate.samples.kv.KvClient;
import io.quorate.sim.contract.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicLong;

/** Sends commands continuously from several sessions until it is stopped. */
final class BackgroundLoad {
  interface CommandSender {
    /** Sends one command. Commands are numbered from 1 across all sessions. */
    CompletableFuture<?> send(KvClient store, long number);
  }

  private final List<KvClient> stores = new ArrayList<>();
  private final CommandSender sender;
  private final AtomicLong sent = new AtomicLong();
  private final AtomicLong acknowledged = new AtomicLong();
  private final ConcurrentLinkedQueue<Throwable> failures = new ConcurrentLinkedQueue<>();
  private final Phaser inFlight = new Phaser(1);
  private volatile boolean stopping;

  private BackgroundLoad(CommandSender sender) {
    this.sender = sender;
  }

  /** Opens the sessions and sends their first commands. */
  static BackgroundLoad start(ReplicatedLog log, int sessions, int window, CommandSender sender) {
    BackgroundLoad traffic = new BackgroundLoad(sender);
    for (int i = 0; i < sessions; i++) {
      traffic.stores.add(KvClient.open(log).join());
    }
    for (KvClient store : traffic.stores) {
      for (int i = 0; i < window; i++) {
        traffic.inFlight.register();
        traffic.sendNext(store);
      }
    }
    return traffic;
  }

  private void sendNext(KvClient store) {
    if (stopping) {
      inFlight.arriveAndDeregister();
      return;
    }
    var _ =
        sender
            .send(store, sent.incrementAndGet())
            .whenComplete((result, failure) -> {
              if (failure == null) {
                acknowledged.incrementAndGet();
                sendNext(store);
              } else {
                failures.add(failure);
                inFlight.arriveAndDeregister();
              }
            });
  }

  /** Waits until {@code count} more commands have been acknowledged. */
  void awaitMore(long count) {
    long wanted = acknowledged.get() + count;
    Await.until(
        () -> acknowledged.get() >= wanted || !failures.isEmpty(),
        () -> "only " + acknowledged + " commands were acknowledged, expected " + wanted);
    if (!failures.isEmpty()) {
      throw new AssertionError("a command failed", failures.peek());
    }
  }

  /**
   * Stops sending, waits for all responses and closes the sessions. Fails if any command failed.
   */
  void stop() {
    stopping = true;
    inFlight.arriveAndAwaitAdvance();
    stores.forEach(KvClient::close);
    if (!failures.isEmpty()) {
      throw new AssertionError(failures.size() + " commands failed", failures.peek());
    }
  }

  long acknowledged() {
    return acknowledged.get();
  }
}
