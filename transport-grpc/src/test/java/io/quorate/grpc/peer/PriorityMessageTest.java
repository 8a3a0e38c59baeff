// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.peer;

import static io.quorate.grpc.peer.TransportTestCluster.A;
import static io.quorate.grpc.peer.TransportTestCluster.B;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.Status;
import io.quorate.core.port.MessageCodec.WireMessage;
import io.quorate.grpc.MessageStream;
import io.quorate.grpc.codec.PeerFrame;
import io.quorate.grpc.peer.TransportTestCluster.TestReplica;
import io.quorate.sim.contract.Await;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that priority messages, such as heartbeats, are not delayed by large entries. */
final class PriorityMessageTest {

  @Test
  void heartbeatIsSentAheadOfLargeEntries() throws IOException {
    try (TransportTestCluster group = new TransportTestCluster(A, B);
        ThrottlingProxy proxy = new ThrottlingProxy(group.members.get(B))) {
      group.members.put(B, proxy.endpoint());
      proxy.allow(64 << 10); // Allow enough bytes for the handshake.
      TestReplica b = group.startReplica(B);
      TestReplica a = group.startReplica(A);
      a.awaitConnected(B);
      b.awaitConnected(A);

      a.send(
          B,
          TextMessage.of("entry", new byte[16 << 20]),
          TextMessage.of("second entry", new byte[16 << 20]));
      long before = proxy.forwardedBytes.get();
      proxy.allow(1 << 20);
      Await.until("the entry is in flight", () -> proxy.forwardedBytes.get() - before > 900 << 10);
      a.send(B, TextMessage.of("quick"));
      proxy.allow(4 << 20);
      assertThat(b.next().text()).isEqualTo("quick");

      proxy.allow(64 << 20);
      assertThat(b.next().text()).isEqualTo("entry");
      assertThat(b.next().text()).isEqualTo("second entry");
    }
  }

  @Test // The replica that accepted the connection can also send priority messages.
  void acceptingSideHasPriorityStream() {
    try (TransportTestCluster group = new TransportTestCluster(A, B)) {
      TestReplica b = group.startReplica(B);
      TestReplica a = group.startReplica(A);
      b.awaitConnected(A);
      for (int i = 0; i < 8; i++) {
        b.send(A, TextMessage.of("entry", new byte[4 << 20]), TextMessage.of("quick " + i));
      }
      List<String> received = new ArrayList<>();
      for (int i = 0; i < 16; i++) {
        received.add(a.next().text());
      }
      assertThat(received).filteredOn("entry"::equals).hasSize(8);
      assertThat(received)
          .filteredOn(text -> text.startsWith("quick"))
          .as("no priority message is lost")
          .hasSize(8);
    }
  }

  // The priority stream opens only after the handshake.
  @Test
  void priorityMessageGoesFirstOnMainStream() {
    RecordingStream mainStream = new RecordingStream();
    PeerStream stream = stream(mainStream);
    mainStream.ready = 0;
    stream.offer(message("entry", 1 << 20), false);
    stream.offer(message("second entry", 1 << 20), false);
    stream.offer(message("quick", 0), true);
    stream.drain();
    assertThat(mainStream.frames).isEmpty();
    mainStream.ready = 3;
    stream.drain();
    assertThat(mainStream.frames).containsExactly("quick", "entry", "second entry");
  }

  @Test
  void batchesSmallMessages() {
    RecordingStream mainStream = new RecordingStream();
    RecordingStream fast = new RecordingStream();
    PeerStream stream = stream(mainStream);
    stream.setPriorityStream(fast);
    stream.offer(message("one", 100), false);
    stream.offer(message("two", 100), false);
    stream.offer(message("quick", 0), true);
    stream.drain();
    assertThat(mainStream.frames).containsExactly("quick one two");
    assertThat(fast.frames).isEmpty();
  }

  @Test
  void usesPriorityStreamOnlyWhenCongested() {
    RecordingStream mainStream = new RecordingStream();
    RecordingStream fast = new RecordingStream();
    PeerStream stream = stream(mainStream);
    stream.setPriorityStream(fast);
    mainStream.ready = 0;
    stream.offer(message("quick", 0), true);
    stream.drain();
    assertThat(fast.frames).containsExactly("quick");
    stream.setPriorityStream(null); // Simulate a failure of the priority stream.
    stream.offer(message("quick again", 0), true);
    mainStream.ready = 1;
    stream.drain();
    assertThat(mainStream.frames).containsExactly("quick again");
  }

  private static PeerStream stream(RecordingStream mainStream) {
    return new PeerStream(mainStream, PeerConfig.Limits.DEFAULT, new TransportStats());
  }

  private static WireMessage message(String name, int bytes) {
    return new WireMessage(name.getBytes(StandardCharsets.UTF_8), List.of(new byte[bytes]));
  }

  /** A fake stream that accepts a set number of frames and records their message names. */
  private static final class RecordingStream implements MessageStream<PeerFrame> {
    final List<String> frames = new ArrayList<>();
    int ready = Integer.MAX_VALUE;

    @Override
    public boolean isReady() {
      return ready > 0;
    }

    @Override
    public void write(PeerFrame frame) {
      ready--;
      List<String> names = new ArrayList<>();
      for (WireMessage message : ((PeerFrame.Messages) frame).messages()) {
        names.add(new String(message.head(), StandardCharsets.UTF_8));
      }
      frames.add(String.join(" ", names));
    }

    @Override
    public void request() {}

    @Override
    public void close(Status status, Metadata trailers) {}
  }
}
