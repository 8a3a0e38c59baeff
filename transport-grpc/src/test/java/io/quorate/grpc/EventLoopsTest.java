// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class EventLoopsTest {
  @Test
  void failureOfOneGroupDoesNotSkipTheOthers() {
    List<String> notified = new ArrayList<>();
    EventLoops.get()
        .forEachInBatches(
            List.of("orders", "stock"),
            group -> {
              notified.add(group);
              throw new IllegalStateException("injected failure");
            });
    assertThat(notified).containsExactly("orders", "stock");
  }
}
