// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.orderdesk;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.samples.orderdesk.Order.State;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class OrderAuditTest {
  private static final PaymentLedger.LedgerEntry CHARGED =
      new PaymentLedger.LedgerEntry(true, "key1", "o1", 500);

  private static List<String> faults(State state, PaymentLedger.LedgerEntry... ledger) {
    Order order = new Order("o1", 500, state, 0, "");
    return OrderAudit.violations(
        Map.of("o1", State.ACCEPTED), Map.of("o1", order), List.of(ledger));
  }

  @Test
  void acceptsOneChargePerPaidOrder() {
    PaymentLedger.LedgerEntry again = new PaymentLedger.LedgerEntry(false, "key1", "o1", 500);
    assertThat(faults(State.PAID, CHARGED, again)).isEmpty();
    assertThat(faults(State.DECLINED)).isEmpty();
  }

  @Test
  void detectsEachViolation() {
    assertThat(faults(State.PAID)).hasSize(1);
    assertThat(faults(State.PAID, CHARGED, new PaymentLedger.LedgerEntry(true, "key2", "o1", 500)))
        .hasSize(1);
    assertThat(faults(State.PAID, new PaymentLedger.LedgerEntry(true, "key1", "o1", 50)))
        .hasSize(1);
    assertThat(faults(State.DECLINED, CHARGED)).hasSize(1);
    assertThat(faults(State.EXPIRED)).containsExactly("o1 expired although it was accepted");
    assertThat(faults(State.ACCEPTED))
        .containsExactly("o1 did not reach a final state: it is still ACCEPTED");
    assertThat(OrderAudit.violations(Map.of("o1", State.RESERVED), Map.of(), List.of()))
        .containsExactly("o1 was reported as RESERVED but is missing from the final state");
    assertThat(OrderAudit.violations(Map.of(), Map.of(), List.of(CHARGED))).hasSize(1);
  }
}
