// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.serve;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.quorate.cli.CapturedLog;
import io.quorate.cli.GroupFixture;
import io.quorate.node.QuorateNode;
import io.quorate.samples.kv.KvStateMachine;
import io.quorate.sim.contract.Await;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated // It reads the log of the whole process.
final class ReplicaLogLinesTest extends GroupFixture {
  @AutoClose private final CapturedLog log = new CapturedLog("io.quorate", Level.INFO);

  @Test
  void everyLineNamesItsGroupAndReplica() {
    create("raft", 2)
        .withStarter(config ->
            QuorateNode.builder(config, new KvStateMachine())
                .whileLeading(lead -> {
                  throw new IllegalStateException("a bug");
                })
                .start());
    group.startAll();
    awaitLine("leader task for epoch");
    group.stop("n2");
    awaitLine("n1: no connection to n2");

    assertThat(log.lines()).allMatch(line -> line.matches("(?s)[\\w.-]+/n\\d[: ].*"));
  }

  private void awaitLine(String text) {
    Await.until(text, () -> log.lines().stream().anyMatch(line -> line.contains(text)));
  }
}
