// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.queue;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DeliveryCheckerTest {
  private static final long SECOND = 1_000_000_000;

  private final DeliveryChecker checker = new DeliveryChecker(Duration.ofSeconds(1));

  private void received(long id, int receives, long askedNanos, long gotNanos) {
    Message message = new Message(id, "g", "m" + id, receives, true);
    checker.received(new DeliveryChecker.Delivery(message, askedNanos, gotNanos));
  }

  private List<String> faults() {
    return checker.violations(Set.of("dead"));
  }

  @Test
  void deletedMessagesAndDeadLettersAreNotLost() {
    checker.sent(1, "m1");
    checker.sent(2, "dead");
    assertThat(faults()).containsExactly("m1 was sent but neither deleted nor dead-lettered");
    checker.deleted(1);
    assertThat(faults()).isEmpty();
  }

  @Test
  void detectsEarlyRedelivery() {
    received(1, 1, 0, 5);
    received(1, 2, SECOND / 2, SECOND);
    assertThat(faults()).isEmpty();
    received(1, 3, SECOND, SECOND + SECOND / 4);
    assertThat(faults()).containsExactly("m1 was received again 240 ms too early");
  }

  @Test
  void detectsReorderingWithinGroup() {
    received(2, 1, 10, 20);
    received(1, 1, 30, 40);
    assertThat(faults()).containsExactly("m2 was received before m1");
  }

  @Test
  void detectsDuplicates() {
    checker.sent(1, "m");
    checker.sent(2, "m");
    checker.deleted(1);
    checker.deleted(2);
    assertThat(faults()).hasSize(1);
  }
}
