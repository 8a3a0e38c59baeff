// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.effect;

import io.quorate.api.ReadConsistency;
import io.quorate.api.effect.Attempt;
import io.quorate.api.effect.Effect;
import io.quorate.api.effect.EffectHandler;
import io.quorate.api.effect.EffectOptions;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.EchoStateMachine;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** A state machine that emits one effect per order and records its outcome. */
final class OrderProcessingStateMachine extends EchoStateMachine {
  /** A short backoff, with enough attempts for the unreliable receivers in these tests. */
  static final EffectOptions FAST_RETRIES =
      EffectOptions.DEFAULT
          .withTimeout(Duration.ofSeconds(5))
          .withAttempts(50, Duration.ofMillis(5), Duration.ofMillis(20));

  private final TreeMap<String, String> orders = new TreeMap<>();

  @Override
  public byte[] apply(byte[] command, ApplyContext context) {
    String[] words = text(command).split(" ");
    if (words.length == 1) {
      orders.put(words[0], "open");
      context.emit(Effect.of("orders", command));
    } else {
      orders.merge(
          words[0], words[1], (before, now) -> before.equals("open") ? now : "completed twice");
    }
    return new byte[0];
  }

  @Override
  public byte[] query(byte[] query) {
    return bytes(orders.toString());
  }

  /**
   * Starts a replica with the handler, submits orders o1, o2 and so on, and waits until all reach
   * the expected state.
   */
  static void placeOrders(int count, String expectedState, EffectHandler handler, Path directory)
      throws IOException {
    TreeMap<String, String> expected = new TreeMap<>();
    IntStream.rangeClosed(1, count).forEach(i -> expected.put("o" + i, expectedState));
    QuorateConfig config = new LocalCluster(directory, "raft", 1).config("n1");
    try (QuorateNode node =
        QuorateNode.builder(config, new OrderProcessingStateMachine())
            .effects("orders", handler, FAST_RETRIES)
            .start()) {
      expected.keySet().forEach(order -> node.log().submitIdempotent(bytes(order)).join());
      Await.until(() -> state(node).equals(expected.toString()), () -> state(node));
    }
  }

  private static String state(QuorateNode node) {
    return text(node.log().read(new byte[0], ReadConsistency.LINEARIZABLE).join());
  }

  /** Runs a handler for the first attempt of an order's effect. */
  static byte[] handle(EffectHandler handler, String order, String key, long epoch)
      throws Exception {
    return handler.handle(bytes(order), attempt(key, epoch));
  }

  /** Returns the first attempt of the effect with this key. */
  static Attempt attempt(String key, long epoch) {
    return new Attempt(key, epoch, 1, false, Duration.ofSeconds(5));
  }

  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }
}
