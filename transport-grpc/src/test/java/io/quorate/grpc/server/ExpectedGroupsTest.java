// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.GroupId;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class ExpectedGroupsTest {
  @Test
  void unknownNameIsAMistakeOnlyOnceAllGroupsHaveStarted() {
    AtomicLong clock = new AtomicLong();
    ExpectedGroups expected = new ExpectedGroups(clock::get);
    expected.onStarting(GroupId.of("orders"));
    clock.addAndGet(ExpectedGroups.SETTLE_NANOS);
    assertThat(expected.includes("stock")).as("during a slow start").isTrue();
    expected.onStartEnded(GroupId.of("orders"));
    assertThat(expected.includes("stock")).as("between two starts").isTrue();
    clock.addAndGet(ExpectedGroups.SETTLE_NANOS);
    assertThat(expected.includes("stock")).isFalse();
    assertThat(expected.includes("orders")).as("even if it has stopped").isTrue();
  }
}
