// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.netty.shaded.io.netty.util.ResourceLeakDetector;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class EventLoopsTest {
  @Test
  void leakDetectionIsOffByDefault() {
    var _ = TestConfig.LOOPS;

    assertThat(ResourceLeakDetector.isEnabled()).isFalse();
  }

  @Test
  void failureOfOneGroupDoesNotSkipTheOthers() {
    List<String> notified = new ArrayList<>();
    TestConfig.LOOPS.forEachInBatches(
        List.of("orders", "stock"),
        group -> {
          notified.add(group);
          throw new IllegalStateException("injected failure");
        });
    assertThat(notified).containsExactly("orders", "stock");
  }
}
