// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.api.NodeId;
import io.quorate.core.port.Transport;
import io.quorate.core.protocol.ProtocolMessage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The tests that every {@link Transport} must pass. */
@Timeout(120)
public abstract class TransportContract {

  /** The first replica. */
  protected static final NodeId A = NodeId.of("a");

  /** The second replica. */
  protected static final NodeId B = NodeId.of("b");

  /** The third replica. */
  protected static final NodeId C = NodeId.of("c");

  private TransportHarness network;
  private Endpoint a;
  private Endpoint b;

  /** Returns a new network, which the test closes. */
  protected abstract TransportHarness network() throws IOException;

  /** The transport of one replica and the messages that it has received. Thread-safe. */
  private static final class Endpoint implements Transport.Listener, AutoCloseable {
    private static final TestMessage PROBE = TestMessage.of("probe");

    private final TransportHarness network;
    private final Transport transport;
    private final NodeId self;
    private final List<TestMessage> received = new ArrayList<>();
    private final List<NodeId> senders = new ArrayList<>();
    private final List<NodeId> probeSenders = new ArrayList<>();

    private Endpoint(TransportHarness network, NodeId self) throws IOException {
      this.network = network;
      this.self = self;
      transport = network.open(self, new TestMessage.Codec());
      transport.start(this);
    }

    @Override
    public synchronized void onMessage(NodeId from, ProtocolMessage message) {
      TestMessage testMessage = (TestMessage) message;
      if (testMessage.equals(PROBE)) {
        probeSenders.add(from);
      } else {
        received.add(testMessage);
        senders.add(from);
      }
    }

    private synchronized boolean hasProbeFrom(NodeId peer) {
      return probeSenders.contains(peer);
    }

    private synchronized void clearProbes() {
      probeSenders.clear();
    }

    private synchronized int count() {
      return received.size();
    }

    private synchronized List<TestMessage> received() {
      return List.copyOf(received);
    }

    private synchronized List<NodeId> senders() {
      return List.copyOf(senders);
    }

    private void send(Endpoint to, TestMessage... messages) {
      transport.send(to.self, List.of(messages));
    }

    /**
     * Sends test messages to the peer until one arrives, because messages may be lost before the
     * connection is established.
     */
    private void awaitConnection(Endpoint peer) {
      boolean reached =
          network.await(() -> {
            transport.send(peer.self, List.of(PROBE));
            return peer.hasProbeFrom(self);
          });
      assertThat(reached).as("%s can send messages to %s", self, peer.self).isTrue();
    }

    private void awaitCount(int wanted) {
      assertThat(network.await(() -> count() >= wanted))
          .as("expected %s messages at %s, received %s", wanted, self, count())
          .isTrue();
    }

    private void awaitMessage(TestMessage wanted) {
      assertThat(network.await(() -> received().contains(wanted)))
          .as("%s arrives at %s", wanted, self)
          .isTrue();
    }

    @Override
    public void close() {
      transport.close();
    }
  }

  @BeforeEach
  final void openEndpoints() throws IOException {
    network = network();
    a = new Endpoint(network, A);
    b = new Endpoint(network, B);
  }

  @AfterEach
  final void closeEndpoints() throws IOException {
    b.close();
    a.close();
    network.close();
  }

  @Test
  public void messagesArriveInBothDirections() throws IOException {
    a.awaitConnection(b);
    b.awaitConnection(a);
    a.send(b, numbered(1, 7));
    b.send(a, numbered(2, 8));
    a.awaitCount(1);
    b.awaitCount(1);

    assertThat(b.received()).containsExactly(numbered(1, 7));
    assertThat(a.received()).containsExactly(numbered(2, 8));
  }

  @Test
  public void receiverKnowsSender() throws IOException {
    try (Endpoint c = new Endpoint(network, C)) {
      a.awaitConnection(c);
      b.awaitConnection(c);
      a.send(c, numbered(1, 1));
      c.awaitCount(1);
      b.send(c, numbered(2, 1));
      c.awaitCount(2);

      assertThat(c.senders()).containsExactly(A, B);
      assertThat(a.count()).isZero();
      assertThat(b.count()).isZero();
    }
  }

  @Test
  public void messagesOfASenderArriveInOrder() throws IOException {
    a.awaitConnection(b);
    List<TestMessage> sent = new ArrayList<>();
    Random random = new Random(3);
    while (sent.size() < 2000) {
      TestMessage[] together = new TestMessage[1 + random.nextInt(20)];
      for (int i = 0; i < together.length; i++) {
        together[i] = numbered(1, sent.size());
        sent.add(together[i]);
      }
      a.send(b, together);
      if (sent.size() % 10 == 0) {
        b.awaitCount(sent.size());
      }
    }
    b.awaitCount(sent.size());

    assertThat(b.received()).isEqualTo(sent);
  }

  @Test
  public void attachmentsArriveUnchanged() throws IOException {
    a.awaitConnection(b);
    List<List<byte[]>> sent = new ArrayList<>();
    for (int[] sizes : new int[][] {{0}, {1, 0, 5}, {1 << 16}, {3 << 20}, {1 << 20, 7, 1 << 20}}) {
      List<byte[]> attachments = new ArrayList<>();
      for (int size : sizes) {
        byte[] bytes = new byte[size];
        new Random(size).nextBytes(bytes);
        attachments.add(bytes);
      }
      sent.add(attachments);
      a.send(b, new TestMessage("attachments", attachments));
      b.awaitCount(sent.size());
    }

    for (int i = 0; i < sent.size(); i++) {
      List<byte[]> found = b.received().get(i).attachments();
      assertThat(found).hasSameSizeAs(sent.get(i));
      for (int j = 0; j < found.size(); j++) {
        assertThat(found.get(j)).isEqualTo(sent.get(i).get(j));
      }
    }
  }

  /**
   * Checks that sending to a closed peer neither throws nor blocks. Blocking would exceed the test
   * timeout.
   */
  @Test
  public void messagesToClosedPeerAreDropped() throws IOException {
    byte[] large = new byte[100_000];
    b.close();
    for (int i = 0; i < 5000; i++) {
      a.send(b, TestMessage.of("large", large));
    }
    assertThat(b.count()).isZero();
  }

  @Test
  public void reconnectsAfterPeerRestart() throws IOException {
    b.close();
    for (int run = 1; run <= 3; run++) {
      try (Endpoint b = new Endpoint(network, B)) {
        a.awaitConnection(b);
        b.awaitConnection(a);
        a.send(b, numbered(1, run));
        b.awaitMessage(numbered(1, run));
        b.send(a, numbered(2, run));
        a.awaitMessage(numbered(2, run));
        a.clearProbes();
      }
      // This message is either lost or delivered after the peer restarts.
      a.transport.send(B, List.of(numbered(3, run)));
    }
    assertThat(a.received()).containsExactly(numbered(2, 1), numbered(2, 2), numbered(2, 3));
  }

  @Test
  public void unreachablePeerDoesNotAffectOthers() throws IOException {
    a.awaitConnection(b);
    for (int i = 0; i < 500; i++) {
      a.transport.send(C, List.of(numbered(9, i)));
      a.send(b, numbered(1, i));
      if (i % 50 == 49) {
        b.awaitCount(i + 1);
      }
    }
    assertThat(b.received()).hasSize(500);
  }

  @Test
  public void afterCloseNothingIsSentOrReceived() throws IOException {
    try (Endpoint c = new Endpoint(network, C)) {
      a.awaitConnection(b);
      c.awaitConnection(b);
      b.awaitConnection(c);
      a.close();
      a.send(b, numbered(1, 1));
      a.close();
      c.send(b, numbered(2, 1));
      b.awaitCount(1);

      assertThat(b.received()).containsExactly(numbered(2, 1));
    }
  }

  @Test
  public void supportsConcurrentSends() throws IOException {
    assumeTrue(network.threaded(), "the adapter is single-threaded");
    a.awaitConnection(b);
    List<CompletableFuture<Void>> threads = new ArrayList<>();
    for (int stream = 0; stream < 4; stream++) {
      int own = stream;
      threads.add(
          CompletableFuture.runAsync(() -> {
            for (int i = 0; i < 200; i++) {
              a.send(b, numbered(own, i));
            }
          }));
    }
    threads.forEach(CompletableFuture::join);
    b.awaitCount(800);

    for (int stream = 0; stream < 4; stream++) {
      String prefix = stream + "/";
      assertThat(b.received())
          .map(TestMessage::text)
          .filteredOn(text -> text.startsWith(prefix))
          .hasSize(200)
          .isSorted();
    }
  }

  /** Returns a message whose text sorts by its number within each stream. */
  private static TestMessage numbered(int stream, int number) {
    return TestMessage.of(stream + "/" + (10_000 + number));
  }
}
