// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.peer;

import static io.quorate.grpc.peer.TransportCluster.A;
import static io.quorate.grpc.peer.TransportCluster.B;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.quorate.core.port.MessageCodec.WireMessage;
import io.quorate.grpc.codec.PeerFrame;
import io.quorate.grpc.peer.TransportCluster.TestReplica;
import io.quorate.sim.contract.Await;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that priority messages, such as heartbeats, are not delayed by large entries. */
final class PriorityMessageTest {

  @Test
  void heartbeatOvertakesLargeEntries() throws IOException {
    try (TransportCluster group = new TransportCluster(A, B);
        ThrottlingProxy line = new ThrottlingProxy(group.members.get(B))) {
      group.members.put(B, line.endpoint());
      line.allow(64 << 10); // Allow enough bytes for the handshake.
      TestReplica b = group.started(B);
      TestReplica a = group.started(A);
      a.awaitConnected(B);
      b.awaitConnected(A);

      a.send(
          B,
          TextMessage.of("entry", new byte[16 << 20]),
          TextMessage.of("second entry", new byte[16 << 20]));
      long before = line.forwardedBytes.get();
      line.allow(1 << 20);
      Await.until("the entry is in flight", () -> line.forwardedBytes.get() - before > 900 << 10);
      a.send(B, TextMessage.of("quick"));
      line.allow(4 << 20);
      assertThat(b.next().text()).isEqualTo("quick");

      line.allow(64 << 20);
      assertThat(b.next().text()).isEqualTo("entry");
      assertThat(b.next().text()).isEqualTo("second entry");
    }
  }

  @Test // The replica that accepted the connection can also send priority messages.
  void acceptingSideHasPriorityStream() {
    try (TransportCluster group = new TransportCluster(A, B)) {
      TestReplica b = group.started(B);
      TestReplica a = group.started(A);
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

  // Peers that run earlier releases have no priority stream, so priority messages are sent first on
  // the main stream.
  @Test
  void priorityMessageGoesFirstOnMainStream() {
    RecordingStream line = new RecordingStream();
    PeerStream stream = stream(line);
    line.ready = 0;
    stream.offer(message("entry", 1 << 20), false);
    stream.offer(message("second entry", 1 << 20), false);
    stream.offer(message("quick", 0), true);
    stream.drain();
    assertThat(line.frames).isEmpty();
    line.ready = 3;
    stream.drain();
    assertThat(line.frames).containsExactly("quick", "entry", "second entry");
  }

  @Test
  void batchesSmallMessages() {
    RecordingStream line = new RecordingStream();
    RecordingStream fast = new RecordingStream();
    PeerStream stream = stream(line);
    stream.priorityStream(fast);
    stream.offer(message("one", 100), false);
    stream.offer(message("two", 100), false);
    stream.offer(message("quick", 0), true);
    stream.drain();
    assertThat(line.frames).containsExactly("quick one two");
    assertThat(fast.frames).isEmpty();
  }

  @Test
  void usesPriorityStreamOnlyWhenCongested() {
    RecordingStream line = new RecordingStream();
    RecordingStream fast = new RecordingStream();
    PeerStream stream = stream(line);
    stream.priorityStream(fast);
    line.ready = 0;
    stream.offer(message("quick", 0), true);
    stream.drain();
    assertThat(fast.frames).containsExactly("quick");
    stream.priorityStream(null); // Simulate a failure of the priority stream.
    stream.offer(message("quick again", 0), true);
    line.ready = 1;
    stream.drain();
    assertThat(line.frames).containsExactly("quick again");
  }

  private static PeerStream stream(RecordingStream line) {
    return new PeerStream(line, PeerConfig.Limits.DEFAULT, new TransportStats());
  }

  private static WireMessage message(String name, int bytes) {
    return new WireMessage(name.getBytes(StandardCharsets.UTF_8), List.of(new byte[bytes]));
  }

  /** A fake stream that accepts a set number of frames and records their message names. */
  private static final class RecordingStream implements PeerStream.StreamAdapter {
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
    public void close(Status status) {}
  }
}
