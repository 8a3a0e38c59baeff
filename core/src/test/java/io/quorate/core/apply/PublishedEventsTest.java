// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.GroupId;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.outbox.Origin;
import io.quorate.core.session.SessionLimits;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class PublishedEventsTest {
  private static final GroupId GROUP = GroupId.of("orders");

  private final TestLog log = new TestLog();
  private final Applier applier =
      new Applier(GROUP, new RecordingStateMachine(), SessionLimits.DEFAULT);

  private void apply(String... commands) {
    for (String command : commands) {
      log.plain(command);
    }
    applier.apply(log.seal(), null);
  }

  private static List<String> events(Applier source, long fromIndex) {
    return source.events().readFrom(new Origin(fromIndex, 0)).stream()
        .map(event ->
            event.index()
                + "."
                + event.ordinal()
                + " "
                + new String(event.payload(), StandardCharsets.UTF_8))
        .toList();
  }

  @Test
  void eventsHaveTheIndexOfTheirCommand() {
    apply("publish a b", "hello", "publish c");
    assertThat(events(applier, 1)).containsExactly("1.0 a", "1.1 b", "3.0 c");
  }

  @Test
  void forcedRecoveryKeepsEarlierEventsAndReportsAGap() {
    apply("publish a");
    Entry last = log.entries.getLast();
    applier.apply(
        Entry.control(EntryKind.TAKEOVER, 2, 1, 5_000_001, log.timeNanos, last.hash(), new byte[0]),
        null);

    assertThat(applier.appliedIndex()).isEqualTo(5_000_000);
    assertThat(events(applier, 1)).containsExactly("1.0 a");
    assertThat(applier.events().isGone(new Origin(2, 0))).isTrue();
    assertThat(applier.events().isGone(new Origin(5_000_001, 0))).isFalse();
  }

  @Test
  void eventsOfAFailedCommandAreDiscarded() {
    apply("fail publish a", "publish b");
    assertThat(events(applier, 1)).containsExactly("2.0 b");
  }

  @Test
  void aFailedCommandOfAnEarlierReleaseKeepsItsEvents() {
    log.released = true;
    apply("fail publish a", "publish b");
    assertThat(events(applier, 1)).containsExactly("1.0 a", "2.0 b");
  }

  @Test
  void withoutGroupIdOnlyReplayRecreatesEvents() throws IOException {
    apply("publish a", "publish b");
    Applier restored = new Applier(GROUP, new RecordingStateMachine(), SessionLimits.DEFAULT);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (CapturedSnapshot capture = applier.capture()) {
      capture.writeTo(out);
      restored.restore(capture.draft("s"), new ByteArrayInputStream(out.toByteArray()));
    }
    int before = log.entries.size();
    apply("publish c d");
    for (Entry entry : log.entries.subList(before, log.entries.size())) {
      restored.apply(entry, null);
    }
    assertThat(restored.events().isGone(new Origin(2, 1))).isTrue();
    assertThat(events(restored, 3)).containsExactly("3.0 c", "3.1 d").isEqualTo(events(applier, 3));
  }
}
