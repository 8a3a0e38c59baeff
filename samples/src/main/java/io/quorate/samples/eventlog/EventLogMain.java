// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.eventlog;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.api.Session;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import io.quorate.node.config.ConfigurationException;
import io.quorate.node.plugin.StartException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/**
 * Runs one replica of an {@link EventLog}, appends three events and consumes two. The next run
 * resumes with the first event that has not been consumed.
 */
public final class EventLogMain {
  private EventLogMain() {}

  /**
   * Runs the sample. The arguments are the data directory and the listen address: {@code data
   * 127.0.0.1:7101}.
   */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    if (arguments.length != 2) {
      System.err.println("usage: EventLogMain DIRECTORY HOST:PORT");
      System.exit(2);
    }
    try {
      run(Path.of(arguments[0]), arguments[1], System.out::println);
    } catch (ConfigurationException | StartException e) {
      System.err.println(e.getMessage());
      System.exit(1);
    }
  }

  static void run(Path directory, String address, Consumer<String> handler)
      throws IOException, InterruptedException {
    QuorateConfig config =
        QuorateConfig.builder()
            .set("group", "event-log")
            .set("backend", "raft")
            .set("data-dir", directory)
            .set("events.retention-count", "1000000")
            .set("events.retention-size", "64 MiB")
            .member("n1", address)
            .node("n1");
    try (QuorateNode node = QuorateNode.start(config, new EventLog());
        Session producer = node.log().openSession().join();
        EventConsumer consumer = new EventConsumer(node.log(), directory.resolve("offset"))) {
      for (String event : List.of("ordered", "paid", "shipped")) {
        producer.submit(event.getBytes(UTF_8)).join();
      }
      consumer.consumeNext(handler);
      consumer.consumeNext(handler);
    }
  }
}
