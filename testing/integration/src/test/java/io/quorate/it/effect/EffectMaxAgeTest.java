// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.effect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.inject.Guice;
import io.quorate.node.QuorateClient;
import io.quorate.node.QuorateModule;
import io.quorate.node.QuorateNode;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class EffectMaxAgeTest {
  @TempDir private Path directory;

  private QuorateModule.Builder withFailingHandler() {
    return QuorateModule.builder(new LocalCluster(directory, "raft", 1).config("n1"))
        .stateMachine(new OrderProcessingStateMachine())
        .effect(
            "orders",
            (order, attempt) -> {
              throw new IOException("the receiver is down");
            });
  }

  /** The maximum age is less than the backoff, so the effect expires before its second attempt. */
  @Test
  void oldEffectExpires() {
    QuorateModule module =
        withFailingHandler().effectMaxAge("orders", Duration.ofMillis(1)).build();
    try (QuorateNode node = Guice.createInjector(module).getInstance(QuorateNode.class)) {
      node.start();
      Await.until("the replica is ready", node::isReady);
      Await.value(node.log().submitIdempotent(OrderProcessingStateMachine.bytes("o1")));

      try (QuorateClient client = QuorateClient.connect(node.config().groupConfig())) {
        Await.untilAsserted(() ->
            assertThat(Await.value(client.admin().effects()))
                .anyMatch(effect -> effect.lastFailure().startsWith("maximum age exceeded")));
      }
    }
  }

  @Test
  void rejectsUnknownTypeAndZeroAge() {
    QuorateModule.Builder builder = withFailingHandler();

    assertThatThrownBy(() -> builder.effectMaxAge("order", Duration.ofHours(1)))
        .hasMessageStartingWith("no handler is registered for effects of type order");
    assertThatThrownBy(() -> builder.effectMaxAge("orders", Duration.ZERO))
        .hasMessageStartingWith("maxAge must be positive");
  }
}
