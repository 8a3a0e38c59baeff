// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.orderdesk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.samples.StateMachineHarness;
import io.quorate.samples.json.Json;
import io.quorate.samples.orderdesk.Order.State;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class OrderDeskTest {
  private final StateMachineHarness desk = new StateMachineHarness(new OrderDesk());

  private State apply(Command command) {
    return desk.apply(command, Order.class).state();
  }

  private State seen() {
    return desk.query(new OrderDesk.Page(""), Order[].class)[0].state();
  }

  @Test
  void anAcceptedOrderIsChargedOnce() {
    assertThat(apply(new Command.Reserve("o1", 500, 2000))).isEqualTo(State.RESERVED);
    assertThat(apply(new Command.Accept("o1"))).isEqualTo(State.ACCEPTED);
    assertThat(apply(new Command.Accept("o1"))).isEqualTo(State.ACCEPTED);
    assertThat(desk.effects()).hasSize(1);
    assertThat(Json.read(desk.effects().get(0).payload(), Order.class).cents()).isEqualTo(500);
    assertThat(apply(new Command.Paid("o1", "r"))).isEqualTo(State.PAID);
    desk.advanceTime(Duration.ofMinutes(1));
    assertThat(seen()).isEqualTo(State.PAID);
  }

  @Test
  void aReservationExpires() {
    apply(new Command.Reserve("o1", 500, 2000));
    desk.advanceTime(Duration.ofMillis(1999));
    assertThat(seen()).isEqualTo(State.RESERVED);
    desk.advanceTime(Duration.ofMillis(1));
    assertThat(seen()).isEqualTo(State.EXPIRED);
    assertThat(apply(new Command.Accept("o1"))).isEqualTo(State.EXPIRED);
    assertThat(desk.effects()).isEmpty();
  }

  @Test
  void reservationExpiresBeforeTimerFires() {
    apply(new Command.Reserve("o1", 500, 2000));
    desk.advanceTimeWithoutTimers(Duration.ofSeconds(2));
    assertThat(seen()).isEqualTo(State.EXPIRED);
    assertThat(apply(new Command.Accept("o1"))).isEqualTo(State.EXPIRED);
  }

  @Test
  void declinedOrderCannotBeAccepted() {
    apply(new Command.Reserve("o1", 500, 2000));
    apply(new Command.Accept("o1"));
    assertThat(apply(new Command.Declined("o1"))).isEqualTo(State.DECLINED);
    assertThat(apply(new Command.Accept("o1"))).isEqualTo(State.DECLINED);
    assertThat(desk.effects()).hasSize(1);
  }

  @Test
  void rejectsUnknownOrder() {
    assertThatThrownBy(() -> apply(new Command.Accept("o1"))).hasMessage("order not found: o1");
  }

  @Test
  void ordersSurviveInASnapshot() throws IOException {
    apply(new Command.Reserve("o1", 500, 2000));
    apply(new Command.Accept("o1"));
    desk.restart();
    assertThat(seen()).isEqualTo(State.ACCEPTED);
  }
}
