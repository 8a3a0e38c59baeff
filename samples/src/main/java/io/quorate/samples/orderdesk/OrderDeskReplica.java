// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.orderdesk;

import io.quorate.api.NodeId;
import io.quorate.api.effect.EffectHandler;
import io.quorate.api.effect.EffectOptions;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import io.quorate.node.effect.HttpEffects;
import io.quorate.samples.json.Json;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;

/** One replica of the order desk. */
public final class OrderDeskReplica {
  private static final EffectOptions PAYMENT_OPTIONS =
      EffectOptions.DEFAULT
          .withAtOnce(32)
          .withTimeout(Duration.ofSeconds(2))
          .withAttempts(1000, Duration.ofMillis(100), Duration.ofSeconds(1));

  private OrderDeskReplica() {}

  /**
   * Starts a replica. The arguments are the configuration, the node, and the address of the payment
   * provider.
   */
  public static void main(String[] arguments) throws InterruptedException {
    QuorateConfig config = QuorateConfig.load(Path.of(arguments[0]), NodeId.of(arguments[1]));
    QuorateNode node =
        QuorateNode.builder(config, new OrderDesk())
            .effects(OrderDesk.PAYMENTS, payments(URI.create(arguments[2])), PAYMENT_OPTIONS)
            .start();
    Runtime.getRuntime().addShutdownHook(new Thread(node::close)); // graceful shutdown on SIGTERM
    System.out.println(node.config().node() + " started");
    Thread.currentThread().join(); // The replica runs on its own threads.
  }

  /**
   * Returns the handler that charges for orders. If the outcome of a request is unknown, this
   * replica or another one retries it. The idempotency key lets the provider detect the duplicate.
   */
  private static EffectHandler payments(URI provider) {
    HttpClient client = HttpClient.newHttpClient();
    return HttpEffects.by(
            client,
            (order, attempt) ->
                HttpRequest.newBuilder(provider).POST(BodyPublishers.ofByteArray(order)))
        .onDone((order, answer) -> {
          String receipt = new String(answer.body(), StandardCharsets.UTF_8);
          return Json.write(new Command.Paid(id(order), receipt));
        })
        .onRefused((order, answer) -> Json.write(new Command.Declined(id(order))));
  }

  private static String id(byte[] order) {
    return Json.read(order, Order.class).id();
  }
}
