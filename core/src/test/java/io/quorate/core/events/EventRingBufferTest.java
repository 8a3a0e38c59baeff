// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.ARRAY;

import io.quorate.api.watch.Event;
import io.quorate.core.outbox.Origin;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;

class EventRingBufferTest {
  private final EventRingBuffer ring = new EventRingBuffer(EventRetentionConfig.DEFAULT);

  private static Origin at(long index, int ordinal) {
    return new Origin(index, ordinal);
  }

  private List<String> from(long index, int ordinal) {
    return ring.readFrom(at(index, ordinal)).stream()
        .map(event -> event.index() + "." + event.ordinal())
        .toList();
  }

  @Test
  void droppedEventsAreNoLongerReferenced() {
    EventRingBuffer small = new EventRingBuffer(EventRetentionConfig.DEFAULT);
    for (int index = 1; index <= 4; index++) {
      small.publish(index, 0, new byte[(int) EventRetentionConfig.DEFAULT.bytesMax() / 2]);
    }

    assertThat(small).extracting("events", ARRAY).filteredOn(event -> event != null).hasSize(2);
  }

  @Test
  void readsFromAnyPosition() {
    ring.publish(3, 0, new byte[1]);
    ring.publish(3, 0, new byte[1]);
    ring.publish(7, 0, new byte[1]);
    assertThat(from(1, 0)).containsExactly("3.0", "3.1", "7.0");
    assertThat(from(3, 1)).containsExactly("3.1", "7.0");
    assertThat(from(3, 2)).containsExactly("7.0");
    assertThat(from(7, 1)).isEmpty();
  }

  @Test
  void snapshotDropsCoveredEvents() {
    ring.publish(3, 0, new byte[1]);
    ring.restart(9);
    assertThat(ring.isGone(at(9, 5))).isTrue();
    assertThat(ring.isGone(at(10, 0))).isFalse();
    assertThat(ring.firstIndex(new Origin(1, 0))).isEqualTo(10);
    assertThat(from(1, 0)).isEmpty();
    ring.publish(10, 0, new byte[1]);
    assertThat(from(10, 0)).containsExactly("10.0");
  }

  @Test
  void canResumeWithinPartlyEvictedCommand() {
    ring.publish(1, 0, new byte[1]);
    for (int i = 0; i < EventRetentionConfig.DEFAULT.countMax(); i++) {
      ring.publish(2, 0, new byte[1]);
    }
    assertThat(ring.isGone(at(1, 0))).isTrue();
    assertThat(ring.isGone(at(1, 1))).isFalse();
    ring.publish(3, 0, new byte[1]);
    assertThat(ring.isGone(at(2, 0))).isTrue();
    assertThat(ring.isGone(at(2, 1))).isFalse();
    assertThat(ring.firstIndex(new Origin(1, 0))).isEqualTo(3);
  }

  @Test
  void bufferSizeIsBounded() {
    for (int index = 1; index <= 100; index++) {
      ring.publish(index, 0, new byte[1 << 20]);
    }
    assertThat(ring.firstIndex(new Origin(1, 0))).isEqualTo(100 - 16 + 1);
    assertThat(from(85, 0)).as("a page has at least one event").containsExactly("85.0");
    ring.publish(101, 0, new byte[EventRingBuffer.EVENT_BYTES_MAX]);
    assertThat(from(1, 0))
        .as("the newest event is retained regardless of size")
        .containsExactly("101.0");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ring.publish(102, 0, new byte[EventRingBuffer.EVENT_BYTES_MAX + 1]))
        .withMessage("event size must be at most 33554432 bytes, was 33554433");
  }

  @Test
  void malformedSnapshotIsRejected() throws IOException {
    ring.publish(3, 0, new byte[5]);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Objects.requireNonNull(ring.snapshot()).writeTo(out);
    byte[] bytes = out.toByteArray();

    assertThatThrownBy(
            () -> EventSnapshot.read(new ByteArrayInputStream(bytes), bytes.length - 1, ring))
        .hasMessage("the events in the snapshot are truncated");
    bytes[0] = 4; // The index of the last dropped event.
    assertThatThrownBy(
            () -> EventSnapshot.read(new ByteArrayInputStream(bytes), bytes.length, ring))
        .hasMessageStartingWith("the events in the snapshot are out of order: 3.0 follows 4.");
  }

  @Test
  void publishCopiesPayload() {
    byte[] reused = {1};
    ring.publish(1, 0, reused);
    reused[0] = 2;
    assertThat(ring.readFrom(at(1, 0)).get(0).payload()).containsExactly(1);
  }

  /**
   * A consumer that keeps up receives each event exactly once. A consumer that falls behind can
   * detect that it has missed events.
   */
  @Test
  void largeEventGetsItsOwnPage() {
    var events = new EventRingBuffer(EventRetentionConfig.DEFAULT);
    events.publish(1, 0, new byte[1]);
    events.publish(2, 0, new byte[EventPage.BYTES_MAX]);
    events.publish(3, 0, new byte[1]);

    assertThat(events.readFrom(new Origin(1, 0))).extracting(Event::index).containsExactly(1L);
    assertThat(events.readFrom(new Origin(2, 0))).extracting(Event::index).containsExactly(2L);
  }

  @Test
  void paginationSkipsNoEvents() {
    Random random = new Random(1);
    List<String> published = new ArrayList<>();
    List<String> got = new ArrayList<>();
    Origin next = at(1, 0);
    for (int index = 1; index <= 20_000; index++) {
      for (int ordinal = 0; ordinal < random.nextInt(4); ordinal++) {
        ring.publish(index, 0, new byte[random.nextInt(2_000)]);
        published.add(index + "." + ordinal);
      }
      if (random.nextInt(50) == 0) {
        assertThat(ring.isGone(next)).isFalse();
        EventPage page = EventPage.decode(new EventPage(false, next, ring.readFrom(next)).encode());
        for (Event event : page.events()) {
          got.add(event.index() + "." + event.ordinal());
          next = at(event.index(), event.ordinal() + 1);
        }
      }
    }
    assertThat(published).startsWith(got.toArray(String[]::new)).hasSizeLessThan(got.size() + 999);
    assertThat(ring.isGone(at(1, 0))).isTrue();
  }

  @Test
  void gapsEndAPageAndAreDroppedWithThePrecedingEvent() {
    var buffer = new EventRingBuffer(new EventRetentionConfig(4, 99, Duration.ZERO, true));
    buffer.publish(1, 0, new byte[1]);
    buffer.markGap(100);
    buffer.markGap(200);
    buffer.publish(201, 0, new byte[1]);

    assertThat(buffer.readFrom(new Origin(1, 0))).extracting(Event::index).containsExactly(1L);
    assertThat(buffer.isGone(new Origin(1, 1))).isTrue();
    assertThat(buffer.firstIndex(new Origin(1, 1))).isEqualTo(201);

    buffer.publish(202, 0, new byte[1]);

    assertThat(buffer.firstIndex(new Origin(1, 0))).isEqualTo(201);
    assertThat(buffer.readFrom(new Origin(201, 0))).hasSize(2);
  }
}
