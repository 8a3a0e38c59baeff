// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.orderdesk;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;

/** A command that changes an order. The type names are part of the log format. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "do")
@JsonSubTypes({
  @JsonSubTypes.Type(value = Command.Reserve.class, name = "reserve"),
  @JsonSubTypes.Type(value = Command.Accept.class, name = "accept"),
  @JsonSubTypes.Type(value = Command.Expire.class, name = "expire"),
  @JsonSubTypes.Type(value = Command.Paid.class, name = "paid"),
  @JsonSubTypes.Type(value = Command.Declined.class, name = "declined")
})
public sealed interface Command {
  /** Returns the order ID. */
  String order();

  /** Reserves an order. Submitted by the customer. */
  record Reserve(String order, long cents, long holdMillis) implements Command {}

  /** Accepts a reserved order. Submitted by the customer. */
  record Accept(String order) implements Command {}

  /** Expires a reservation. Submitted by its timer. */
  record Expire(String order) implements Command {}

  /** Records that the provider charged for the order. */
  record Paid(String order, String receipt) implements Command {}

  /** Records that the provider declined the payment. */
  record Declined(String order) implements Command {}
}
