// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.shared;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import org.junit.jupiter.api.Test;
import org.slf4j.event.EventRecordingLogger;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.SubstituteLogger;

class UserFailureLogTest {
  @Test
  void frequentFailureNeitherFloodsTheLogNorHidesAnother() {
    var events = new ArrayDeque<SubstituteLoggingEvent>();
    var log =
        new UserFailureLog(
            new EventRecordingLogger(new SubstituteLogger("test", events, false), events));

    for (int i = 0; i < 500; i++) {
      log.warn("frequent", new IllegalStateException("order " + i));
    }
    log.warn("rare", new IllegalStateException());

    assertThat(events)
        .extracting(SubstituteLoggingEvent::getMessage)
        .containsExactly(
            "frequent",
            "frequent (10 similar failures so far)",
            "frequent (100 similar failures so far)",
            "rare");
  }
}
