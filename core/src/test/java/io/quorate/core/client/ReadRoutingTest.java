// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.ReadConsistency;
import io.quorate.core.protocol.RefusalCode;
import java.time.Duration;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class ReadRoutingTest {
  private final ManualActorHost host = new ManualActorHost();
  private final FakeReplicas replicas = new FakeReplicas("n1", "n2", "n3");

  @Test
  void readsStayOnTheChosenReplicaUntilItFails() {
    replicas.readReplica = 1;
    ClientOptions options = ClientOptions.DEFAULT.withCallbacks(ClientOptions.DIRECT);
    try (LogClient client =
        LogClient.start(replicas, host, host, options, new SplittableRandom(1))) {
      assertServedBy("n2", client, ReadConsistency.local(0));
      assertServedBy("n2", client, ReadConsistency.bounded(Duration.ofSeconds(1)));

      var retried = client.read(new byte[0], ReadConsistency.local(0));
      replicas.at("n2").takeOne().reject(RefusalCode.NOT_READY, null);
      host.advance(200);
      replicas.at("n3").takeOne().reply("value");

      assertThat(retried).isCompleted();
      assertServedBy("n3", client, ReadConsistency.local(0));
    }
  }

  @Test
  void readsStayOnTheChosenReplicaWhenAnotherMemberLeaves() {
    replicas.readReplica = 1;
    ClientOptions options = ClientOptions.DEFAULT.withCallbacks(ClientOptions.DIRECT);
    try (LogClient client =
        LogClient.start(replicas, host, host, options, new SplittableRandom(1))) {
      replicas.remove("n1");
      assertServedBy("n2", client, ReadConsistency.local(0));

      replicas.remove("n2");
      assertServedBy("n3", client, ReadConsistency.local(0));
    }
  }

  private void assertServedBy(String node, LogClient client, ReadConsistency consistency) {
    var read = client.read(new byte[0], consistency);
    replicas.at(node).takeOne().reply("value");
    assertThat(read).isCompleted();
  }
}
