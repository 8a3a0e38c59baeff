// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.guice;

import io.quorate.api.effect.Effect;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.Codec;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.TypedStateMachine;
import jakarta.inject.Inject;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.TreeMap;

/** Takes orders and records what each customer has paid. A query is the name of a customer. */
public class Shop implements TypedStateMachine<Shop.Command, Shop.Total, String> {

  /** A command for the shop state machine. */
  public sealed interface Command {}

  /** Orders an item, and emits an effect that charges the customer. */
  public record Order(String customer, String item) implements Command {}

  /** Records a successful charge. */
  public record Paid(String customer, long cents) implements Command {}

  /** The amount that a customer has paid so far. */
  public record Total(long cents) {}

  /** The payload of an effect of type {@code payments}. */
  record Charge(String customer, long cents) {}

  private record State(Map<String, Long> paid) {}

  private final Map<String, Long> paid = new TreeMap<>();
  private final Prices prices;

  @Inject
  Shop(Prices prices) {
    this.prices = prices;
  }

  @Override
  public Total applyTyped(Command command, ApplyContext context) {
    return switch (command) {
      case Order(String customer, String item) -> {
        Charge charge = new Charge(customer, prices.centsFor(item));
        context.emit(Effect.of("payments", Codec.of(Charge.class).encode(charge)));
        yield queryTyped(customer);
      }
      case Paid payment -> {
        context.publish(Codec.of(Paid.class).encode(payment));
        yield new Total(paid.merge(payment.customer(), payment.cents(), Math::addExact));
      }
    };
  }

  @Override
  public Total queryTyped(String customer) {
    return new Total(paid.getOrDefault(customer, 0L));
  }

  @Override
  public SnapshotSource capture() {
    State captured = new State(new TreeMap<>(paid));
    return out -> Codec.of(State.class).encodeTo(captured, out);
  }

  @Override
  public void restore(InputStream in, int version) throws IOException {
    paid.clear();
    paid.putAll(Codec.of(State.class).decodeFrom(in).paid());
  }
}
