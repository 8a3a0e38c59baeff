// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.orderdesk;

import io.quorate.api.effect.Effect;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.QueryContext;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.samples.json.Json;
import io.quorate.samples.orderdesk.Order.State;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;

/**
 * A state machine for orders. Each command returns the updated order. Late and duplicate commands
 * have no effect.
 */
public final class OrderDesk implements StateMachine {
  /** Type of the effects that charge for an order. */
  public static final String PAYMENTS = "payments";

  /** Maximum number of orders in a query result. */
  public static final int PAGE = 1000;

  private final TreeMap<String, Order> orders = new TreeMap<>();

  /** A query for the next page of orders after the given ID. */
  public record Page(String after) {}

  @Override
  public byte[] apply(byte[] bytes, ApplyContext context) {
    Command command = Json.read(bytes, Command.class);
    Order order = orders.get(command.order());
    Order next;
    if (order == null) {
      if (!(command instanceof Command.Reserve wanted)) {
        throw new IllegalArgumentException("order not found: " + command.order());
      }
      next = reserve(wanted, context);
    } else {
      next = next(order.at(context.timeNanos()), command, context);
    }
    orders.put(next.id(), next);
    return Json.write(next);
  }

  private static Order reserve(Command.Reserve wanted, ApplyContext context) {
    Duration hold = Duration.ofMillis(wanted.holdMillis());
    context.schedule(
        wanted.order(), context.time().plus(hold), Json.write(new Command.Expire(wanted.order())));
    long until = context.timeNanos() + hold.toNanos();
    return new Order(wanted.order(), wanted.cents(), State.RESERVED, until, "");
  }

  private static Order next(Order order, Command command, ApplyContext context) {
    return switch (command) {
      case Command.Accept accept when order.state() == State.RESERVED -> {
        var _ = context.cancel(order.id());
        context.emit(Effect.of(PAYMENTS, order.id(), Json.write(order)));
        yield order.with(State.ACCEPTED);
      }
      case Command.Paid paid when order.state() == State.ACCEPTED -> order.paid(paid.receipt());
      case Command.Declined declined when order.state() == State.ACCEPTED ->
          order.with(State.DECLINED);
      default -> order; // Order.at() has already handled expiry.
    };
  }

  @Override
  public byte[] query(byte[] query, QueryContext now) {
    String after = Json.read(query, Page.class).after();
    return Json.write(
        orders.tailMap(after, false).values().stream()
            .limit(PAGE)
            .map(order -> order.at(now.timeNanos()))
            .toList());
  }

  @Override
  public SnapshotSource capture() {
    List<Order> captured = List.copyOf(orders.values());
    return out -> Json.writeTo(out, captured);
  }

  @Override
  public void restore(InputStream in, int version) throws IOException {
    orders.clear();
    for (Order order : Json.readFrom(in, Order[].class)) {
      orders.put(order.id(), order);
    }
  }
}
