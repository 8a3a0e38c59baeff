// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.guice;

import io.quorate.api.ReadConsistency;
import io.quorate.api.statemachine.Codec;
import io.quorate.api.typed.TypedLog;
import io.quorate.api.watch.Watch;
import io.quorate.samples.guice.Shop.Command;
import io.quorate.samples.guice.Shop.Order;
import io.quorate.samples.guice.Shop.Paid;
import io.quorate.samples.guice.Shop.Total;
import jakarta.inject.Inject;

/**
 * A service that uses the shop. It works the same way in a replica's process and in a remote
 * client.
 */
final class Checkout {
  private final TypedLog<Command, Total, String> shop;

  @Inject
  Checkout(TypedLog<Command, Total, String> shop) {
    this.shop = shop;
  }

  /** Orders an item, waits for the customer's next payment, and returns the new total. */
  Total buy(String customer, String item) throws InterruptedException {
    long index = shop.submit(new Order(customer, item)).join().index();
    try (Watch payments = shop.log().watch(index)) {
      Paid payment;
      do {
        payment = Codec.of(Paid.class).decode(payments.next().payload());
      } while (!payment.customer().equals(customer));
    }
    return shop.read(customer, ReadConsistency.LINEARIZABLE).join();
  }
}
