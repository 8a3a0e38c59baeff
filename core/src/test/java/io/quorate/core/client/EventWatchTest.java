// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorate.api.error.Closed;
import io.quorate.api.error.EventsGone;
import io.quorate.api.error.ReadRefused;
import io.quorate.api.watch.Event;
import io.quorate.api.watch.Watch;
import io.quorate.core.client.FakeReplicas.ReceivedRequest;
import io.quorate.core.events.EventPage;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.outbox.Origin;
import io.quorate.core.protocol.RefusalCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests a watch against fake replicas with scripted responses. */
@Timeout(30)
class EventWatchTest {
  private final ManualActorHost host = new ManualActorHost();
  private final FakeReplicas replicas = new FakeReplicas("n1", "n2", "n3");
  private final LogClient client =
      LogClient.start(replicas, host, host, ClientOptions.DEFAULT, new SplittableRandom(1));
  private final Watch watch = client.watch(5);

  @AfterEach
  void close() {
    client.close();
  }

  /** Returns the available events as {@code index.ordinal}. */
  private List<String> take() throws InterruptedException {
    List<String> taken = new ArrayList<>();
    for (Event event = watch.next(Duration.ZERO);
        event != null;
        event = watch.next(Duration.ZERO)) {
      taken.add(event.index() + "." + event.ordinal());
    }
    return taken;
  }

  private static EventPage page(Origin next, Event... events) {
    return new EventPage(false, next, List.of(events));
  }

  private static Event event(long index, int ordinal) {
    return new Event(index, ordinal, new byte[1]);
  }

  /** Advances time while polling the watch, and asserts that no event arrives. */
  private void pollFor(long millis) throws InterruptedException {
    for (long i = 0; i < millis; i += 10) {
      host.advance(10);
      assertThat(take()).isEmpty();
    }
  }

  private String nextRequestTo(String node) throws InterruptedException {
    pollFor(500); // Wait longer than the maximum backoff.
    return replicas.at(node).takeOne().payload();
  }

  @Test
  void fetchesNextPageAfterLastEventIsConsumed() throws InterruptedException {
    assertThat(replicas.takeAll()).isEmpty();
    assertThat(take()).isEmpty();
    ReceivedRequest first = replicas.at("n1").takeOne();
    assertThat(first.payload()).isEqualTo("EVENTS 5.0");
    first.replyWithPage(page(new Origin(7, 2), event(6, 0), event(7, 0), event(7, 1)));

    assertThat(watch.next()).extracting(Event::index).isEqualTo(6L);
    assertThat(watch.next()).extracting(Event::index).isEqualTo(7L);
    assertThat(replicas.takeAll()).isEmpty();
    assertThat(take()).containsExactly("7.1");
    assertThat(replicas.at("n1").takeOne().payload()).isEqualTo("EVENTS 7.2");
  }

  @Test
  void failsOverAtSamePosition() throws InterruptedException {
    assertThat(take()).isEmpty();
    ReceivedRequest lost = replicas.at("n1").takeOne();
    pollFor(2_500); // Let the request to n1 time out.
    ReceivedRequest refused = replicas.at("n2").takeOne();

    refused.reject(RefusalCode.NOT_READY, null);
    pollFor(500);
    ReceivedRequest served = replicas.at("n3").takeOne();
    assertThat(served.payload()).isEqualTo(refused.payload()).isEqualTo("EVENTS 5.0");
    served.replyWithPage(page(new Origin(9, 1), event(9, 0)));
    assertThat(take()).containsExactly("9.0");
    lost.replyWithPage(page(new Origin(9, 1), event(9, 0)));
    assertThat(take()).isEmpty();
  }

  @Test
  void newWatchContinuesTheSearchOfAnEarlierOne() throws InterruptedException {
    assertThat(take()).isEmpty();
    replicas.at("n1").takeOne().reject(RefusalCode.NOT_READY, null);
    assertThat(take()).isEmpty();
    watch.close();

    assertThat(client.watch(5).next(Duration.ZERO)).isNull();

    assertThat(replicas.at("n2").takeOne().payload()).isEqualTo("EVENTS 5.0");
  }

  @Test
  void hintsDoNotShortenTheSearchForEvents() throws InterruptedException {
    failWhileTheThirdReplicaIsUntried();

    Watch retried = client.watch(5);
    for (String hinted : List.of("n2", "n1")) {
      assertThat(retried.next(Duration.ZERO)).isNull();
      replicas
          .at(hinted)
          .takeOne()
          .replyWithPage(new EventPage(true, new Origin(40, 0), List.of()));
      assertThat(retried.next(Duration.ZERO)).isNull();
      host.advance(5_000);
    }

    assertThat(retried.next(Duration.ZERO)).isNull();
    assertThat(replicas.at("n3").takeOne().payload()).isEqualTo("EVENTS 5.0");
  }

  private void failWhileTheThirdReplicaIsUntried() throws InterruptedException {
    assertThat(answer(watch, new EventPage(true, new Origin(40, 0), List.of()))).isNull();
    pollFor(500);
    host.advance(4_000);
    replicas.at("n2").takeOne().replyWithPage(new EventPage(true, new Origin(30, 0), List.of()));
    assertThatThrownBy(this::take).isInstanceOf(EventsGone.class);
  }

  @Test
  void watchAfterEventsGoneTriesTheReplicasThatResponded() throws InterruptedException {
    failWhileTheThirdReplicaIsUntried();

    Watch reopened = client.watch(30);
    assertThat(reopened.next(Duration.ZERO)).isNull();
    replicas.at("n2").takeOne().reject(RefusalCode.NOT_READY, null);
    assertThat(reopened.next(Duration.ZERO)).isNull();
    host.advance(500);

    EventPage served = page(new Origin(40, 1), event(40, 0));
    assertThat(answer(reopened, served)).isNotNull();
    assertThat(answer(client.watch(40), served)).as("a further watch").isNotNull();
  }

  @Test
  void longSearchTriesThePresumedLeaderOnceAndThenContinues() throws InterruptedException {
    var many = new FakeReplicas("n1", "n2", "n3", "n4", "n5", "n6", "n7", "n8");
    try (var other =
        LogClient.start(many, host, host, ClientOptions.DEFAULT, new SplittableRandom(1))) {
      Watch searching = other.watch(5);
      for (String expected : List.of("n1", "n2", "n3", "n4", "n5", "n6", "n1", "n7", "n8")) {
        assertThat(searching.next(Duration.ZERO)).isNull();
        many.at(expected).takeOne().reject(RefusalCode.NOT_READY, null);
        assertThat(searching.next(Duration.ZERO)).isNull();
        host.advance(1_000);
      }
    }
  }

  @Test
  void brokenConnectionAndTimeoutStartASearchForMembers() throws InterruptedException {
    assertThat(take()).isEmpty();
    replicas.at("n1").takeOne().reject(RefusalCode.INDETERMINATE, null);
    pollFor(3_000);
    assertThat(replicas.unreachable).containsExactly("n1", "n2");
  }

  @Test
  void waitingConsumerFailsAsSoonAsTheClientMovesToAnotherHistory() {
    Duration hour = Duration.ofHours(1); // Only a wake-up can end the wait.
    var options = new ClientOptions(hour, hour, hour, hour, 1);
    replicas.history = GroupHistory.of(new GroupIdentity(GroupIdentity.MIN));
    try (var other = LogClient.start(replicas, host, host, options, new SplittableRandom(1))) {
      Watch waiting = other.watch(1);
      var next = new FutureTask<Event>(waiting::next);
      Thread consumer = Thread.ofPlatform().start(next);
      while (consumer.getState() != Thread.State.TIMED_WAITING) {
        Thread.onSpinWait();
      }

      replicas.history = GroupHistory.of(new GroupIdentity(GroupIdentity.MIN + 1));
      host.advance(10);

      assertThatThrownBy(next::get).hasCauseInstanceOf(EventsGone.class);
    }
  }

  @Test
  void newWatchDeliversTheRemainingEventsOfARecoveredGroup() throws InterruptedException {
    replicas.history = GroupHistory.of(new GroupIdentity(GroupIdentity.MIN));
    Watch running = client.watch(5);
    Watch fromStart = client.watch(1);
    assertThat(answer(running, page(new Origin(5, 1), event(5, 0)))).isNotNull();
    assertThat(answer(running, page(new Origin(8, 0)))).isNull();
    replicas.takeAll().forEach(request -> request.replyWithPage(page(new Origin(8, 0))));

    replicas.history = replicas.history.child(new GroupIdentity(GroupIdentity.MIN + 1));

    EventPage recovered = page(new Origin(9, 1), event(9, 0));
    EventsGone gone = catchThrowableOfType(EventsGone.class, () -> answer(running, recovered));
    assertThat(gone.firstIndex()).isEqualTo(6);
    assertThat(answer(client.watch(6), recovered)).isNotNull();
    assertThat(answer(fromStart, recovered)).isNotNull();
  }

  /** Answers the next request of a watch, and returns its next event. */
  private @Nullable Event answer(Watch on, EventPage page) throws InterruptedException {
    assertThat(on.next(Duration.ZERO)).isNull();
    replicas.at("n1").takeOne().replyWithPage(page);
    return on.next(Duration.ZERO);
  }

  @Test
  void deliversEventsOfLateResponseOnce() throws InterruptedException {
    assertThat(take()).isEmpty();
    ReceivedRequest slow = replicas.at("n1").takeOne();
    pollFor(2_500);
    ReceivedRequest repeated = replicas.at("n2").takeOne();
    slow.replyWithPage(page(new Origin(9, 1), event(9, 0)));
    assertThat(take()).containsExactly("9.0");
    repeated.replyWithPage(page(new Origin(9, 1), event(9, 0)));
    assertThat(take()).isEmpty();
    assertThat(replicas.at("n2").takeOne().payload()).isEqualTo("EVENTS 9.1");
  }

  @Test
  void errorMentionsRecovery() throws InterruptedException {
    EventPage cut = new EventPage(true, new Origin(7_000_001, 0), List.of());
    for (String node : List.of("n1", "n2", "n3")) {
      pollFor(500);
      replicas.at(node).takeOne().replyWithPage(cut);
    }
    assertThatThrownBy(this::take)
        .isInstanceOf(EventsGone.class)
        .hasMessageContaining(
            "truncated the history, and events before index 7000001 may have been");
  }

  @Test
  void failsOnlyIfNoReplicaHasEvents() throws InterruptedException {
    assertThat(take()).isEmpty();
    replicas.at("n1").takeOne().replyWithPage(new EventPage(true, new Origin(40, 0), List.of()));
    assertThat(nextRequestTo("n2")).isEqualTo("EVENTS 5.0");
    pollFor(2_500); // Let the request to n2 time out.
    replicas.at("n3").takeOne().replyWithPage(new EventPage(true, new Origin(30, 0), List.of()));
    pollFor(500);
    assertThat(replicas.at("n1").takeOne().payload()).isEqualTo("EVENTS 5.0");
    host.advance(4_000);
    EventsGone gone = catchThrowableOfType(EventsGone.class, this::take);
    assertThat(gone.firstIndex()).isEqualTo(30);
    assertThat(gone)
        .hasMessage(
            "events from index 5 are no longer retained (oldest available index: 30). "
                + "Read the current state, then watch from the next index");
    assertThatThrownBy(watch::next).isSameAs(gone);
  }

  @Test
  void failsIfNoReplicaSupportsWatches() throws InterruptedException {
    assertThat(take()).isEmpty();
    replicas.at("n1").takeOne().reject(RefusalCode.UNSUPPORTED, null);
    pollFor(500);
    replicas.at("n2").takeOne().reject(RefusalCode.UNSUPPORTED, null);
    pollFor(500);
    replicas.at("n3").takeOne().reject(RefusalCode.UNSUPPORTED, null);
    assertThatThrownBy(this::take).isInstanceOf(ReadRefused.class).hasMessage("UNSUPPORTED");
  }

  @Test
  void closeWakesBlockedConsumer() throws InterruptedException {
    assertThat(errorOfBlockedConsumer(watch, watch::close)).isEqualTo("the watch is closed");
    assertThat(errorOfBlockedConsumer(client.watch(1), client::close))
        .isEqualTo("the client was closed");
    assertThatThrownBy(() -> client.watch(1).next()).isInstanceOf(Closed.class);
  }

  private static String errorOfBlockedConsumer(Watch on, Runnable end) throws InterruptedException {
    List<String> ends = new ArrayList<>();
    Thread waits =
        new Thread(() -> ends.add(catchThrowableOfType(Closed.class, on::next).getMessage()));
    waits.start();
    while (waits.getState() != Thread.State.TIMED_WAITING) {
      Thread.onSpinWait();
    }
    end.run();
    waits.join();
    return ends.get(0);
  }

  @Test
  void rejectsIndexZero() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> client.watch(0))
        .withMessageContaining("invalid watch position 0.0");
  }
}
