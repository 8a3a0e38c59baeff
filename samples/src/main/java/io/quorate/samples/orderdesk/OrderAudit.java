// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.orderdesk;

import io.quorate.samples.orderdesk.Order.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks that the replicated state is consistent with the responses that customers received and
 * with the payment provider's charges.
 */
final class OrderAudit {
  private OrderAudit() {}

  /**
   * Returns one sentence for each inconsistency.
   *
   * @param reported the last state of each order that was reported to its customer
   * @param orders the orders in the replicated state
   * @param ledger the provider's ledger
   */
  static List<String> violations(
      Map<String, State> reported,
      Map<String, Order> orders,
      List<PaymentLedger.LedgerEntry> ledger) {
    List<String> violations = new ArrayList<>();
    Map<String, List<PaymentLedger.LedgerEntry>> charges = new TreeMap<>();
    for (PaymentLedger.LedgerEntry line : ledger) {
      if (line.charged()) {
        charges.computeIfAbsent(line.order(), none -> new ArrayList<>()).add(line);
      }
    }
    reported.forEach((id, state) -> {
      Order order = orders.get(id);
      if (order == null) {
        violations.add(id + " was reported as " + state + " but is missing from the final state");
      } else if (state == State.ACCEPTED && order.state() == State.EXPIRED) {
        violations.add(id + " expired although it was accepted");
      }
    });
    orders.forEach((id, order) -> {
      if (order.state() == State.RESERVED || order.state() == State.ACCEPTED) {
        violations.add(id + " did not reach a final state: it is still " + order.state());
      }
      List<PaymentLedger.LedgerEntry> charged = charges.getOrDefault(id, List.of());
      int due = order.state() == State.PAID ? 1 : 0;
      if (charged.size() != due) {
        violations.add(
            id + " is " + order.state() + ", which does not match its charges: " + charged);
      } else if (due == 1 && charged.get(0).cents() != order.cents()) {
        violations.add(
            id + " costs " + order.cents() + ", which does not match its charges: " + charged);
      }
    });
    charges.forEach((id, charged) -> {
      if (!orders.containsKey(id)) {
        violations.add("unknown order " + id + " was charged " + charged);
      }
    });
    return violations;
  }
}
