// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.serve;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.quorate.node.QuorateNode;
import io.quorate.samples.kv.KvStateMachine;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.LocalCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

@Isolated // It reads the log of the whole process.
final class ReplicaLogLinesTest {
  private final List<String> lines = new CopyOnWriteArrayList<>();

  @Test
  void everyLineNamesItsGroupAndReplica(@TempDir Path directory) {
    var appender =
        new AppenderBase<ILoggingEvent>() {
          @Override
          protected void append(ILoggingEvent event) {
            lines.add(event.getFormattedMessage());
          }
        };
    Logger logger = (Logger) LoggerFactory.getLogger("io.quorate");
    Level before = logger.getLevel();
    appender.start();
    logger.addAppender(appender);
    logger.setLevel(Level.INFO);
    logger.setAdditive(false);
    try (var cluster = new LocalCluster(directory, "raft", 2)) {
      cluster.withStarter(config ->
          QuorateNode.builder(config, new KvStateMachine())
              .whileLeading(lead -> {
                throw new IllegalStateException("a bug");
              })
              .start());
      cluster.startAll();
      awaitLine("leader task for epoch");
      cluster.stop("n2");
      awaitLine("n1: no connection to n2");

      assertThat(lines).allMatch(line -> line.matches("(?s)[\\w.-]+/n\\d[: ].*"));
    } finally {
      logger.setLevel(before);
      logger.setAdditive(true);
      logger.detachAppender(appender);
    }
  }

  private void awaitLine(String text) {
    Await.until(text, () -> lines.stream().anyMatch(line -> line.contains(text)));
  }
}
