// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.watch.Event;
import io.quorate.core.events.WatchRequestQueue.WatchRequest;
import io.quorate.core.outbox.Origin;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WatchRequestQueueTest {
  private final EventRingBuffer ring = new EventRingBuffer(EventRetentionConfig.DEFAULT);
  private final List<String> responses = new ArrayList<>();
  private final List<byte[]> pages = new ArrayList<>();
  private int pagesMax = Integer.MAX_VALUE;
  private long applied = 10;
  private boolean hasLeader = true;
  private boolean stalled;
  private final WatchRequestQueue requests =
      new WatchRequestQueue(ring, () -> applied, () -> hasLeader, () -> stalled, sink -> {});

  /** Records responses as {@code tag: events, next}. */
  private final ReplySink sink =
      new ReplySink() {
        @Override
        public void done(long tag, long index, long epoch, byte[] result) {
          pages.add(result);
          EventPage page = EventPage.decode(result);
          List<Integer> events =
              page.events().stream().map(Event::payload).map(each -> (int) each[0]).toList();
          responses.add(tag + (page.gone() ? ": gone, " : ": " + events + ", ") + page.next());
        }

        @Override
        public void refused(long tag, Refusal refusal) {
          responses.add(tag + ": " + refusal.code() + " " + refusal.text());
        }

        @Override
        public boolean isBackedUp() {
          return pages.size() >= pagesMax;
        }
      };

  private void addRequest(long tag, long index, long deadline) {
    requests.add(new WatchRequest(new Origin(index, 0), sink, tag, deadline));
  }

  private void publish(int index) {
    applied = index;
    ring.publish(index, 0, new byte[] {(byte) index});
  }

  private long turn(long nanos) {
    return requests.turn(new Now(nanos, nanos));
  }

  @Test
  void returnsAvailableEventsImmediately() {
    publish(11);
    publish(12);
    addRequest(1, 5, 100);
    addRequest(2, 12, 100);
    assertThat(responses).containsExactly("1: [11, 12], 12.1", "2: [12], 12.1");
    assertThat(turn(0)).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void watchersWaitForTheirConnectionAndShareOnePage() {
    for (int tag = 1; tag <= 4; tag++) {
      addRequest(tag, 7 + tag, 100);
    }
    publish(11);
    pagesMax = 2;
    assertThat(turn(0)).isLessThan(Long.MAX_VALUE);
    assertThat(pages).hasSize(2);

    pagesMax = 3;
    turn(1);
    assertThat(pages).hasSize(3).allSatisfy(page -> assertThat(page).isSameAs(pages.getFirst()));

    assertThat(turn(100)).isEqualTo(Long.MAX_VALUE);
    assertThat(responses.getLast()).contains("OVERLOADED");
  }

  @Test
  void requestWaitsForEvent() {
    addRequest(1, 11, 100);
    addRequest(2, 12, 50);
    assertThat(turn(0)).isEqualTo(50);
    publish(11);
    assertThat(turn(1)).isEqualTo(50);
    assertThat(responses).containsExactly("1: [11], 11.1");
    publish(12);
    assertThat(turn(2)).isEqualTo(Long.MAX_VALUE);
    assertThat(responses).endsWith("2: [12], 12.1");
  }

  // An empty response must still advance the watch position. Otherwise an idle watch could get
  // EventsGone without having missed an event.
  @Test
  void emptyResponseAdvancesPastAppliedIndex() {
    addRequest(1, 5, 100);
    applied = 30;
    turn(99);
    assertThat(responses).isEmpty();
    turn(100);
    assertThat(responses).containsExactly("1: [], 31.0");
  }

  @Test
  void laggingReplicaRespondsNotReady() {
    publish(8);
    addRequest(1, 15, 100);
    publish(9);
    turn(100);
    assertThat(responses)
        .containsExactly("1: NOT_READY timed out waiting for this replica to apply index 15");
  }

  @Test
  void stalledReplicaRefusesToWait() {
    stalled = true;
    addRequest(1, 11, 100);
    assertThat(responses).containsExactly("1: NOT_READY this replica is behind its group");
  }

  @Test
  void leaderlessReplicaRespondsNotReady() {
    hasLeader = false;
    addRequest(1, 11, 100);
    turn(100);
    assertThat(responses).containsExactly("1: NOT_READY this replica has no known leader");
  }

  @Test
  void snapshotReportsCoveredEventsAsGone() {
    addRequest(1, 11, 100);
    addRequest(2, 21, 100);
    applied = 20;
    ring.restart(20);
    turn(0);
    assertThat(responses).containsExactly("1: gone, 21.0");
  }

  @Test
  void rejectsRequestsAboveLimit() {
    for (int i = 0; i < WatchRequestQueue.WAITING_MAX; i++) {
      addRequest(i, 11, 100);
    }
    addRequest(9999, 11, 100);
    assertThat(responses)
        .containsExactly("9999: OVERLOADED too many watch requests on this replica");
    requests.rejectAll(Refusal.of(RefusalCode.HALTED, "over"));
    assertThat(responses).hasSize(WatchRequestQueue.WAITING_MAX + 1);
    assertThat(turn(0)).isEqualTo(Long.MAX_VALUE);
  }
}
