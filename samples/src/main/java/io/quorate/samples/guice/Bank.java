// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.guice;

import io.quorate.api.effect.Attempt;
import io.quorate.api.effect.EffectHandler;
import io.quorate.api.statemachine.Codec;
import io.quorate.samples.guice.Shop.Charge;
import io.quorate.samples.guice.Shop.Command;
import io.quorate.samples.guice.Shop.Paid;
import jakarta.inject.Inject;

/** Charges a customer, and reports the payment to the {@link Shop}. Runs on the leader. */
final class Bank implements EffectHandler {
  private final PaymentGateway gateway;

  @Inject
  Bank(PaymentGateway gateway) {
    this.gateway = gateway;
  }

  @Override
  public byte[] handle(byte[] payload, Attempt attempt) {
    Charge charge = Codec.of(Charge.class).decode(payload);
    gateway.charge(attempt.key(), charge.customer(), charge.cents());
    return Codec.of(Command.class).encode(new Paid(charge.customer(), charge.cents()));
  }
}
