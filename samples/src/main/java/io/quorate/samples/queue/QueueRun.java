// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.queue;

import io.quorate.api.ReadConsistency;
import io.quorate.api.ReplicatedLog;
import io.quorate.samples.run.Replicas;
import io.quorate.samples.run.Run;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Runs the sample. Producers send messages and workers receive them while the leader is killed
 * repeatedly. The workers deliberately leave some messages unprocessed. No message may be lost,
 * reordered, or held by two workers at once.
 */
public final class QueueRun {
  private static final int PRODUCERS = 4;
  private static final int WORKERS = 8;
  private static final int MESSAGES_BETWEEN_KILLS = 200;
  private static final int GROUPS_PER_PRODUCER = 4;
  private static final int OPEN_MAX = 300;
  private static final Duration VISIBILITY_TIMEOUT = Duration.ofSeconds(1);

  private final Run run;
  private final DeliveryChecker checker = new DeliveryChecker(VISIBILITY_TIMEOUT);
  private volatile boolean sending = true;
  private volatile boolean working = true;

  private QueueRun(Run run) {
    this.run = run;
  }

  /**
   * Runs the sample. The arguments are the sample's directory and the options of {@code run.sh}.
   */
  public static void main(String[] arguments) {
    Run.execute(arguments, run -> new QueueRun(run).runScenario());
  }

  private List<String> runScenario() throws Exception {
    try (Replicas replicas = Replicas.of(run, MessageQueue.class);
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      ReplicatedLog log = replicas.client().log();
      List<Future<?>> producers = new ArrayList<>();
      for (int i = 1; i <= PRODUCERS; i++) {
        String name = "producer" + i;
        producers.add(threads.submit(() -> send(log, name)));
      }
      List<Future<?>> workers = new ArrayList<>();
      for (int i = 1; i <= WORKERS; i++) {
        workers.add(threads.submit(() -> work(log)));
      }
      do {
        int before = checker.deleted();
        Run.await(
            "more messages are processed",
            () -> checker.deleted() >= before + MESSAGES_BETWEEN_KILLS);
        if (run.options().chaos()) {
          run.report(
              "%s messages sent, %s done; killed the leader, %s"
                  .formatted(checker.sent(), checker.deleted(), replicas.killLeader()));
          Run.pause(Duration.ofSeconds(1));
          replicas.startMissing();
        }
      } while (run.hasTimeLeft());
      sending = false;
      for (Future<?> producer : producers) {
        producer.get();
      }
      run.report(checker.sent() + " messages sent; waiting until the queue is empty");
      try (QueueClient queue = QueueClient.open(log)) {
        Run.await("the queue is empty", () -> attributes(queue).messages() == 0);
        working = false;
        for (Future<?> worker : workers) {
          worker.get();
        }
        List<String> dead = attributes(queue).deadLetters();
        run.report(
            "%s done, %s dead letters, %s deliveries in total"
                .formatted(checker.deleted(), dead.size(), checker.receives()));
        return checker.violations(new TreeSet<>(dead));
      }
    }
  }

  private static Attributes attributes(QueueClient queue) {
    return queue.attributes(ReadConsistency.LINEARIZABLE);
  }

  /** Sends messages in a loop. Every tenth one is sent twice to simulate a retry. */
  private void send(ReplicatedLog log, String name) {
    try (QueueClient queue = QueueClient.open(log)) {
      for (int i = 1; sending; i++) {
        int number = i % GROUPS_PER_PRODUCER;
        // Messages without a group are not ordered.
        String group = number == 0 ? "" : name + "-" + number;
        String body = name + "-" + i + (i % 200 == 0 ? "-poison" : "");
        for (int copy = 0; copy < (i % 10 == 0 ? 2 : 1); copy++) {
          checker.sent(queue.sendMessage(group, body, body), body);
        }
        while (sending && checker.sent() - checker.deleted() > OPEN_MAX) {
          Run.pause(Duration.ofMillis(10));
        }
      }
    }
  }

  /** Processes messages in a loop, but abandons 1% of them and all poison messages. */
  private void work(ReplicatedLog log) {
    try (QueueClient queue = QueueClient.open(log)) {
      while (working) {
        long asked = System.nanoTime();
        List<Message> messages = queue.receiveMessages(1, VISIBILITY_TIMEOUT);
        long got = System.nanoTime();
        for (Message message : messages) {
          checker.received(new DeliveryChecker.Delivery(message, asked, got));
          boolean abandoned = ThreadLocalRandom.current().nextInt(100) == 0;
          if (!abandoned
              && !message.body().endsWith("poison")
              && queue.deleteMessage(message.receipt())) {
            checker.deleted(message.id());
          }
        }
        if (messages.isEmpty()) {
          Run.pause(Duration.ofMillis(20));
        }
      }
    }
  }
}
