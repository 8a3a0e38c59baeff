// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.guice;

/** An external payment service. */
public interface PaymentGateway {
  /** Charges a customer. The service must ignore a request whose key it has already seen. */
  void charge(String idempotencyKey, String customer, long cents);
}
