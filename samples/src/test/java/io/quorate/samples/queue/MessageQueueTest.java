// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.samples.StateMachineHarness;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MessageQueueTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final StateMachineHarness queue = new StateMachineHarness(new MessageQueue());

  private long send(String group, String body) {
    return queue.apply(new Command.Send(group, "", body), Long.class);
  }

  private Message[] receive() {
    return queue.apply(new Command.Receive(10, TIMEOUT.toMillis()), Message[].class);
  }

  private List<String> bodies() {
    return Stream.of(receive()).map(Message::body).toList();
  }

  private boolean delete(Message message) {
    return queue.apply(new Command.Delete(message.receipt()), Boolean.class);
  }

  private Attributes attributes() {
    return queue.query("", Attributes.class);
  }

  @Test
  void aMessageIsHiddenUntilItsTimeoutIsOver() {
    send("", "a");
    Message first = receive()[0];
    queue.advanceTime(TIMEOUT.minusMillis(1));
    assertThat(receive()).isEmpty();
    queue.advanceTime(Duration.ofMillis(1));
    Message second = receive()[0];
    assertThat(second.receiveCount()).isEqualTo(2);
    assertThat(delete(first)).as("delete with an expired receipt").isFalse();
    assertThat(delete(second)).isTrue();
    assertThat(attributes().messages()).isZero();
    assertThat(queue.timers()).isEmpty();
  }

  @Test
  void aTimeoutCanBeChanged() {
    send("", "a");
    Message message = receive()[0];
    queue.advanceTime(TIMEOUT.minusMillis(1));
    Command more = new Command.ChangeVisibility(message.receipt(), TIMEOUT.toMillis());
    assertThat(queue.apply(more, Boolean.class)).isTrue();
    queue.advanceTime(TIMEOUT.minusMillis(1));
    assertThat(receive()).isEmpty();
    Command back = new Command.ChangeVisibility(message.receipt(), 0);
    assertThat(queue.apply(back, Boolean.class)).isTrue();
    queue.advanceTime(Duration.ZERO);
    assertThat(bodies()).containsExactly("a");
    assertThat(queue.apply(more, Boolean.class))
        .as("visibility change with an expired receipt")
        .isFalse();
  }

  @Test
  void undeletedMessageBecomesDeadLetter() {
    send("g", "poison");
    send("g", "next");
    for (int i = 0; i < MessageQueue.RECEIVES_MAX; i++) {
      assertThat(bodies()).containsExactly("poison");
      queue.advanceTime(TIMEOUT);
    }
    assertThat(attributes().deadLetters()).containsExactly("poison");
    assertThat(bodies()).containsExactly("next");
  }

  @Test
  void aGroupIsReceivedInOrderAndOneAtATime() {
    send("g", "g1");
    send("g", "g2");
    send("", "a");
    send("", "b");
    Message[] received = receive();
    assertThat(received).extracting(Message::body).containsExactly("g1", "a", "b");
    assertThat(receive()).isEmpty();
    assertThat(delete(received[0])).isTrue();
    assertThat(bodies()).containsExactly("g2");
  }

  @Test
  void deduplicatesForFiveMinutes() {
    Command send = new Command.Send("", "id", "a");
    long first = queue.apply(send, Long.class);
    queue.advanceTime(MessageQueue.DEDUPLICATION_INTERVAL.minusMillis(1));
    assertThat(queue.apply(send, Long.class)).isEqualTo(first);
    assertThat(attributes().messages()).isEqualTo(1);
    queue.advanceTime(Duration.ofMillis(1));
    assertThat(queue.apply(send, Long.class)).isGreaterThan(first);
  }

  @Test
  void stateSurvivesSnapshot() throws IOException {
    Command once = new Command.Send("", "id", "a");
    long first = queue.apply(once, Long.class);
    send("g", "g1");
    send("g", "g2");
    Message[] received = receive();
    queue.restart();
    assertThat(receive()).isEmpty();
    assertThat(delete(received[1])).isTrue();
    assertThat(bodies()).containsExactly("g2");
    assertThat(queue.apply(once, Long.class)).isEqualTo(first);
  }
}
