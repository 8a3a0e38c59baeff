// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.quorate.grpc.FakeStream;
import io.quorate.grpc.TransportLimits;
import io.quorate.grpc.codec.Frame;
import io.quorate.grpc.codec.StreamType;
import io.quorate.grpc.proto.PeerHello;
import io.quorate.sim.contract.TestMessage;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class PeerStreamTest {
  private final FakeStream<Frame> main = new FakeStream<>();
  private final FakeStream<Frame> fast = new FakeStream<>();
  private final PeerStream stream = new PeerStream(TransportLimits.DEFAULT, new TransportStats());

  PeerStreamTest() {
    stream.attach(main);
    stream.open(Runnable::run);
  }

  @Test
  void writeThatRacesWithADisconnectIsNotAFailure() {
    failWrite(stream::onEnded);

    assertThat(main.closed).isNull();
  }

  @Test
  void failedWriteClosesAnOpenStream() {
    failWrite(() -> {});

    assertThat(main.closed).extracting(Status::getCode).isEqualTo(Status.Code.INTERNAL);
  }

  private void failWrite(Runnable duringWrite) {
    main.beforeWrite =
        () -> {
          duringWrite.run();
          throw new IllegalStateException("call was cancelled");
        };
    stream.sendHandshake(PeerHello.getDefaultInstance());
  }

  @Test // The priority stream opens only after the handshake.
  void priorityMessageGoesFirstOnMainStream() {
    main.framesMax = 0;
    offer("entry", 1 << 20);
    offer("second entry", 1 << 20);
    offer("quick", 0);
    assertThat(sentOn(main)).isEmpty();

    main.framesMax = 3;
    assertThat(sentOn(main)).containsExactly("quick", "entry", "second entry");
  }

  @Test
  void batchesSmallMessages() {
    stream.setPriorityStream(fast);
    offer("one", 100);
    offer("two", 100);
    offer("quick", 0);

    assertThat(sentOn(main)).containsExactly("quick one two");
    assertThat(sentOn(fast)).isEmpty();
  }

  @Test
  void usesPriorityStreamOnlyWhenCongested() {
    stream.setPriorityStream(fast);
    main.framesMax = 0;
    offer("quick", 0);
    assertThat(sentOn(fast)).containsExactly("quick");

    stream.setPriorityStream(null); // Simulate a failure of the priority stream.
    offer("quick again", 0);
    main.framesMax = 1;
    assertThat(sentOn(main)).containsExactly("quick again");
  }

  private void offer(String name, int bytes) {
    TestMessage message = TestMessage.of(name, new byte[bytes]);
    stream.offer(new TestMessage.Codec().encode(message), message.mayOvertake());
  }

  /** Drains the queues, and returns the names of the messages in each frame. */
  private List<String> sentOn(FakeStream<Frame> wire) {
    stream.drain();
    return wire.frames(StreamType.PEER)
        .map(frame ->
            ((Frame.Messages) frame)
                .messages().stream()
                    .map(message -> new String(message.head(), StandardCharsets.UTF_8))
                    .collect(Collectors.joining(" ")))
        .toList();
  }
}
