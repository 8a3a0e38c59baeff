// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.contract;

import static io.quorate.sim.contract.ContractTestStateMachine.bytes;
import static io.quorate.sim.contract.ContractTestStateMachine.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.ReadConsistency;
import io.quorate.api.effect.Effect;
import io.quorate.api.effect.EffectOptions;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.EchoStateMachine;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests timers and effects on a single replica. */
@Timeout(60)
class TimersAndEffectsTest {
  private static final EffectOptions FAST_RETRIES =
      EffectOptions.DEFAULT.withAttempts(5, Duration.ofMillis(10), Duration.ofMillis(50));

  /**
   * Tracks orders. {@code reserve o1} sets an expiry timer, and {@code accept o1} emits a payment
   * effect.
   */
  private static final class OrderMachine extends EchoStateMachine {
    private final TreeMap<String, String> orders = new TreeMap<>();

    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      String[] words = text(command).split(" ");
      String order = words[1];
      switch (words[0]) {
        case "reserve" -> {
          orders.put(order, "reserved");
          context.schedule(order, context.time().plusMillis(300), bytes("expire " + order));
        }
        case "accept" -> {
          orders.put(order, "accepted");
          context.cancel(order);
          context.emit(Effect.of("payments", order, bytes(order)));
        }
        case "expire" -> orders.remove(order);
        default -> orders.put(order, words[0]);
      }
      return new byte[0];
    }

    @Override
    public byte[] query(byte[] query) {
      return bytes(orders.toString());
    }
  }

  private static final Set<String> WAITING = Set.of("timers", "effects_waiting");

  @TempDir private Path tempDir;

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "s3", "paxos"})
  void reservationsExpireAndOrdersAreCharged(String backend) throws IOException {
    List<String> attempts = new CopyOnWriteArrayList<>();
    QuorateConfig config = new LocalCluster(tempDir, backend, 1).config("n1");
    try (QuorateNode node =
        QuorateNode.builder(config, new OrderMachine())
            .effects(
                "payments",
                (order, attempt) -> {
                  attempts.add(attempt.number() + " " + attempt.key());
                  if (attempt.number() < 3) {
                    throw new IOException("the provider is busy");
                  }
                  return bytes("paid " + text(order));
                },
                FAST_RETRIES)
            .start()) {
      node.log().submitIdempotent(bytes("reserve o1")).join();
      node.log().submitIdempotent(bytes("reserve o2")).join();
      node.log().submitIdempotent(bytes("accept o2")).join();
      Await.until(() -> state(node).equals("{o2=paid}"), () -> state(node));
      assertThat(attempts).hasSize(3);
      assertThat(attempts.stream().map(each -> each.substring(2)).distinct()).hasSize(1);
      Await.until(
          () -> Collections.disjoint(node.status().counters().keySet(), WAITING),
          () -> "timers or effects are still pending: " + node.status().counters());
    }
  }

  private static String state(QuorateNode node) {
    return text(node.log().read(new byte[0], ReadConsistency.LINEARIZABLE).join());
  }
}
