// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.error.EventsGone;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.watch.Watch;
import io.quorate.node.QuorateNode;
import io.quorate.sim.contract.EchoStateMachine;
import io.quorate.sim.local.LocalCluster;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
@Tag("full")
final class WatchRestartTest {
  @TempDir private Path tempDir;

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos", "s3"})
  void eventsSurviveRestartAndRestore(String backend) throws Exception {
    LocalCluster group = new LocalCluster(tempDir.resolve("original"), backend, 1, Publisher::new);
    String backup = tempDir.resolve("backup").toString();
    long first;
    long last;
    try (QuorateNode node = group.start("n1")) {
      first = publish(node, "a");
      publish(node, "b");
      group.backUp(backup); // The backup also triggers a snapshot.
      last = publish(node, "c");
    }

    try (QuorateNode node = group.start("n1");
        Watch watch = node.log().watch(first + 1)) {
      assertThat(watch.next().payload()).asString(UTF_8).isEqualTo("b");
      assertThat(watch.next().payload()).asString(UTF_8).isEqualTo("c");
    }

    LocalCluster restored =
        new LocalCluster(tempDir.resolve("restored"), backend, 1, Publisher::new);
    restored.restore(backup);
    try (QuorateNode node = restored.start("n1");
        Watch resumed = node.log().watch(last + 1);
        Watch fromStart = node.log().watch(1)) {
      assertThatThrownBy(resumed::next).isInstanceOf(EventsGone.class);
      assertThat(fromStart.next().payload()).asString(UTF_8).isEqualTo("a");
      assertThat(fromStart.next().payload()).asString(UTF_8).isEqualTo("b");
      assertThatThrownBy(fromStart::next).isInstanceOf(EventsGone.class);
    }
  }

  private static long publish(QuorateNode node, String event) {
    return node.log().submit(event.getBytes(UTF_8)).join().index();
  }

  private static final class Publisher extends EchoStateMachine {
    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      context.publish(command);
      return new byte[0];
    }
  }
}
