// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.guice;

import com.google.inject.AbstractModule;
import java.io.PrintStream;

/**
 * The Guice bindings of the sample application. The payment gateway is a stub that prints each
 * request.
 */
final class ShopModule extends AbstractModule {
  private final PrintStream out;

  ShopModule(PrintStream out) {
    this.out = out;
  }

  @Override
  protected void configure() {
    bind(Checkout.class);
    bind(Prices.class).toInstance(item -> item.equals("pear") ? 120 : 100);
    bind(PaymentGateway.class)
        .toInstance((key, customer, cents) -> out.println("charged " + customer + " " + cents));
  }
}
