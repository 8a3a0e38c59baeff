// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.eventlog;

import com.google.inject.CreationException;
import com.google.inject.Guice;
import com.google.inject.Injector;
import com.google.protobuf.ByteString;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import io.quorate.node.config.ConfigurationException;
import io.quorate.node.plugin.StartException;
import io.quorate.samples.eventlog.EventLogClient.Page;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Runs one replica of an {@link EventLog}. It appends three records, prints the whole log, and
 * trims all but the last record, which the next run prints first.
 */
public final class EventLogMain {
  private EventLogMain() {}

  /**
   * Runs the sample. The arguments are the backend, the directory and the address: {@code raft data
   * 127.0.0.1:7101}.
   */
  public static void main(String[] arguments) throws InterruptedException {
    if (arguments.length != 3) {
      System.err.println("usage: EventLogMain raft|vsr|paxos|s3 DIRECTORY HOST:PORT");
      System.exit(2);
    }
    try {
      run(arguments[0], Path.of(arguments[1]), arguments[2], System.out::println);
    } catch (ConfigurationException | StartException | CreationException e) {
      // Guice wraps the failure to open the state directory.
      Throwable cause = e instanceof CreationException && e.getCause() != null ? e.getCause() : e;
      System.err.println(cause.getMessage());
      System.exit(1);
    }
  }

  static void run(String backend, Path directory, String address, Consumer<String> out)
      throws InterruptedException {
    QuorateConfig config =
        QuorateConfig.builder()
            .set("group", "events")
            .set("backend", backend)
            .set("data-dir", directory.resolve("replica"))
            .set("s3.store", "folder") // Only the S3 backend reads the s3 section.
            .set("s3.folder", directory.resolve("bucket"))
            .member("n1", address)
            .node("n1");
    Injector injector =
        Guice.createInjector(new EventLogModule(config, directory.resolve("state")));
    // Resources are closed in reverse order, so the database outlives the node.
    try (EventLog _ = injector.getInstance(EventLog.class);
        QuorateNode node = injector.getInstance(QuorateNode.class)) {
      node.start();
      node.awaitReady();
      EventLogClient log = injector.getInstance(EventLogClient.class);
      log.append(Stream.of("ordered", "paid", "shipped").map(ByteString::copyFromUtf8).toList())
          .join();
      long end = printAll(log, out);
      log.trim(end - 1).join();
    }
  }

  /** Prints pages until the reader has caught up, and returns the end of the log. */
  private static long printAll(EventLogClient log, Consumer<String> out) {
    for (Page page = log.readOldest().join(); ; page = log.read(page.next()).join()) {
      long position = page.from();
      for (ByteString record : page.records()) {
        out.accept(position++ + " " + record.toStringUtf8());
      }
      if (page.caughtUp()) {
        return page.next();
      }
    }
  }
}
