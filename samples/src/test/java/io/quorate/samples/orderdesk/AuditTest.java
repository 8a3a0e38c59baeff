// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.orderdesk;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.samples.orderdesk.Order.State;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AuditTest {
  private static final Ledger.Line CHARGED = new Ledger.Line(true, "key1", "o1", 500);

  private static List<String> faults(State state, Ledger.Line... ledger) {
    Order order = new Order("o1", 500, state, 0, "");
    return Audit.faults(Map.of("o1", State.ACCEPTED), Map.of("o1", order), List.of(ledger));
  }

  @Test
  void oneChargeForAPaidOrderIsRight() {
    Ledger.Line again = new Ledger.Line(false, "key1", "o1", 500);
    assertThat(faults(State.PAID, CHARGED, again)).isEmpty();
    assertThat(faults(State.DECLINED)).isEmpty();
  }

  @Test
  void eachFaultIsFound() {
    assertThat(faults(State.PAID)).hasSize(1);
    assertThat(faults(State.PAID, CHARGED, new Ledger.Line(true, "key2", "o1", 500))).hasSize(1);
    assertThat(faults(State.PAID, new Ledger.Line(true, "key1", "o1", 50))).hasSize(1);
    assertThat(faults(State.DECLINED, CHARGED)).hasSize(1);
    assertThat(faults(State.EXPIRED)).containsExactly("o1 expired although it was accepted");
    assertThat(faults(State.ACCEPTED)).containsExactly("o1 is still ACCEPTED");
    assertThat(Audit.faults(Map.of("o1", State.RESERVED), Map.of(), List.of()))
        .containsExactly("o1 was RESERVED and is lost");
    assertThat(Audit.faults(Map.of(), Map.of(), List.of(CHARGED))).hasSize(1);
  }
}
