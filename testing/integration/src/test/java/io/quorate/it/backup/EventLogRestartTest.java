// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.Session;
import io.quorate.api.error.EventsGone;
import io.quorate.node.QuorateNode;
import io.quorate.samples.eventlog.EventConsumer;
import io.quorate.samples.eventlog.EventLog;
import io.quorate.sim.local.LocalCluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
@Tag("full")
class EventLogRestartTest {
  @TempDir private Path tempDir;

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos", "s3"})
  void eventsSurviveRestartAndRestore(String backend) throws Exception {
    LocalCluster group = new LocalCluster(tempDir.resolve("original"), backend, 1);
    String backup = tempDir.resolve("backup").toString();
    Path offset = tempDir.resolve("offset");
    List<String> consumed = new ArrayList<>();
    try (QuorateNode node = group.start("n1", new EventLog());
        Session producer = node.log().openSession().join();
        EventConsumer consumer = new EventConsumer(node.log(), offset)) {
      producer.submit("a".getBytes(UTF_8)).join();
      producer.submit("b".getBytes(UTF_8)).join();
      group.backUp(backup); // The backup also triggers a snapshot.
      producer.submit("c".getBytes(UTF_8)).join();
      consumer.consumeNext(consumed::add);
    }

    try (QuorateNode node = group.start("n1", new EventLog());
        EventConsumer consumer = new EventConsumer(node.log(), offset)) {
      consumer.consumeNext(consumed::add);
      consumer.consumeNext(consumed::add);
    }
    assertThat(consumed).containsExactly("a", "b", "c");

    LocalCluster restored = new LocalCluster(tempDir.resolve("restored"), backend, 1);
    restored.restore(backup);
    try (QuorateNode node = restored.start("n1", new EventLog());
        EventConsumer consumer = new EventConsumer(node.log(), offset)) {
      assertThatThrownBy(() -> consumer.consumeNext(consumed::add)).isInstanceOf(EventsGone.class);

      consumed.clear();
      try (EventConsumer fromStart = new EventConsumer(node.log(), tempDir.resolve("other"))) {
        fromStart.consumeNext(consumed::add);
        fromStart.consumeNext(consumed::add);
        assertThatThrownBy(() -> fromStart.consumeNext(consumed::add))
            .isInstanceOf(EventsGone.class);
      }
      assertThat(consumed).containsExactly("a", "b");
    }
  }
}
