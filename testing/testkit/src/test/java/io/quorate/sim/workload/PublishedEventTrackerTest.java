// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.watch.Event;
import io.quorate.sim.workload.KvCommand.Op;
import org.junit.jupiter.api.Test;

final class PublishedEventTrackerTest {
  private static final KvCommand ADD = new KvCommand(Op.ADD, 1, true, 0, 1, 0, 0);
  private static final KvCommand PUT = new KvCommand(Op.PUT, 2, true, 0, 1, 0, 0);

  private static Event event(long index, int ordinal, KvCommand command) {
    return new Event(index, ordinal, PublishedEventTracker.payloadOf(command, ordinal));
  }

  @Test
  void onlyTheNextEventOfTheLogIsAccepted() {
    PublishedEventTracker events = new PublishedEventTracker();
    events.onApplied(3, ADD);
    events.onApplied(7, PUT);

    assertThat(events.findMismatch(1, 0, event(3, 0, ADD))).isNull();
    assertThat(events.findMismatch(3, 1, event(3, 1, ADD))).isNull();
    assertThat(events.findMismatch(3, 2, event(7, 0, PUT))).isNull();
    assertThat(events.findMismatch(3, 1, event(7, 0, PUT))).endsWith("in the log is 3.1");
    assertThat(events.findMismatch(3, 2, event(3, 1, ADD))).endsWith("in the log is 7.0");
    assertThat(events.findMismatch(3, 2, event(7, 0, ADD))).endsWith("of another command");
    assertThat(events.findMismatch(7, 1, event(8, 0, PUT))).endsWith("no further event");
  }
}
