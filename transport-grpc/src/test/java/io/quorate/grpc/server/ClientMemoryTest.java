// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.Status;
import io.quorate.core.log.CommandKind;
import io.quorate.core.port.Gateway;
import io.quorate.grpc.ByteBudget;
import io.quorate.grpc.EchoRequestHandler;
import io.quorate.grpc.FakeStream;
import io.quorate.grpc.TestConfig;
import io.quorate.grpc.codec.Frame;
import io.quorate.grpc.codec.GrpcMethodDescriptors;
import io.quorate.grpc.codec.RecordBatch;
import io.quorate.grpc.codec.RecordBatch.RecordType;
import io.quorate.grpc.codec.RefusalCodec;
import io.quorate.grpc.codec.StreamType;
import io.quorate.grpc.proto.ClientHello;
import io.quorate.sim.contract.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.Test;

/** Tests the budgets through connections whose flow control the test decides. */
final class ClientMemoryTest {
  private static final int MIB = 1 << 20;
  private static final int LARGE = MIB / 4;

  private final ClientMemory process =
      new ClientMemory(
          new ByteBudget(16 * MIB),
          new ByteBudget(MIB),
          new ByteBudget(4 * MIB),
          new ByteBudget(128 * MIB),
          new LongAdder());
  private final ClientMemory group = process.forGroup();
  private final EchoRequestHandler replica = new EchoRequestHandler();

  @Test
  void fewClientsArePausedAndNeverRefused() {
    replica.hold();
    List<Client> clients = connect(4);
    clients.forEach(client -> client.sendUntilPaused(100));

    assertThat(clients).allMatch(client -> client.requested.get() == 0);
    assertThat(replica.count()).isEqualTo(clients.stream().mapToInt(client -> client.sent).sum());

    replica.release();
    clients.forEach(Client::awaitResponses);
    Await.until(
        "all clients may send",
        () -> clients.stream().allMatch(client -> client.requested.get() == 1));
    awaitReleased();
  }

  @Test
  void stuckGroupLeavesHalfOfTheBudgetsAndReturnsTheRestWhenClosed() {
    replica.hold();
    List<Client> clients = connect(20);
    clients.forEach(client -> client.sendUntilPaused(6));

    assertThat(process.requests().used()).isBetween(8L * MIB, 8L * MIB + 2 * LARGE);
    assertThat(process.unread().used()).isLessThanOrEqualTo(64L * MIB);
    assertThat(clients.getLast().awaitResponses()).containsOnly("OVERLOADED");
    assertThat(group.refusals().sum())
        .isEqualTo(clients.stream().mapToInt(client -> client.sent).sum() - replica.count());
    int admitted = replica.count();
    clients.getLast().submit(100);
    assertThat(replica.count()).as("a small call is admitted").isEqualTo(admitted + 1);
    Client other = new Client(process.forGroup(), new EchoRequestHandler());
    other.submit(LARGE);
    assertThat(other.awaitResponses()).containsExactly("done");

    clients.forEach(client -> client.listener.onClose(Status.CANCELLED));
    assertThat(group.requests().available())
        .as("the replica still holds the calls")
        .isNotPositive();
    group.requests().close();
    awaitReleased();
    replica.release();
    awaitReleased();
  }

  @Test
  void slowReaderDoesNotDelayOthersAndRecovers() {
    Client slow = new Client(group, replica);
    slow.framesMax = 0;
    slow.send(RecordType.READ, 1, 1, LARGE);
    assertThat(slow.isBackedUp()).isFalse();
    slow.send(RecordType.READ, 1, 2, LARGE);
    assertThat(slow.isBackedUp()).isTrue();

    Client fast = new Client(group, replica);
    assertThat(fast.isBackedUp()).isFalse();
    fast.send(RecordType.READ, 1, 1, LARGE);
    assertThat(fast.awaitResponses()).containsExactly("done");

    assertThat(slow.awaitResponses()).containsOnly("done");
    awaitReleased();
    assertThat(slow.isBackedUp()).isFalse();
  }

  @Test
  void manySlowReadersCannotDisplaceTheResultsOfCommands() {
    List<Client> clients = connect(20);
    for (Client client : clients) {
      client.framesMax = 0;
      client.send(RecordType.ASK, Gateway.Subject.EVENTS.number(), 1, LARGE);
    }
    assertThat(process.responses().used()).isLessThanOrEqualTo(MIB + LARGE);

    clients.getLast().submit(LARGE);
    assertThat(clients.getLast().awaitResponses()).containsExactly("OVERLOADED", "done");
    clients.forEach(client -> client.listener.onClose(Status.CANCELLED));
    awaitReleased();
  }

  @Test
  void resultsBeyondTheReserveAreRetriedAndDoNotBlockOtherClients() {
    Client slow = new Client(group, replica);
    slow.framesMax = 0;
    replica.hold();
    for (int i = 0; i < 20; i++) {
      slow.submit(0);
    }
    replica.release(_ -> new byte[LARGE]);
    assertThat(process.responses().used() + process.results().used()).isLessThan(5 * MIB);

    Client other = new Client(group, replica);
    other.send(RecordType.READ, 1, 1, LARGE);
    assertThat(other.awaitResponses()).containsExactly("done");

    assertThat(slow.awaitResponses().subList(0, 18)).containsOnly("done");
    assertThat(slow.awaitResponses().getLast()).isEqualTo("INDETERMINATE");
    awaitReleased();
  }

  @Test
  void smallCommandsWithLargeResultsWaitBeforeTheyAreApplied() {
    Client client = new Client(group, replica);
    for (int i = 0; i < 30; i++) {
      client.submit(LARGE);
      client.awaitResponses();
      awaitReleased();
    }
    client.framesMax = 0;
    replica.hold();
    while (client.requested.get() > 0 && client.sent < 100) {
      client.submit(0);
    }
    replica.release(_ -> new byte[LARGE]);
    assertThat(client.awaitResponses()).containsOnly("done");
    awaitReleased();
  }

  @Test
  void busyConnectionCanRenewItsSessionsWhenTheBudgetIsFull() {
    replica.hold();
    Client busy = new Client(group, replica);
    busy.submit(LARGE);
    connect(20).forEach(client -> client.sendUntilPaused(6));
    busy.send(RecordType.COMMAND, CommandKind.KEEP_ALIVE.number(), 1, 12);
    assertThat(replica.commands().getLast().kind()).isEqualTo(CommandKind.KEEP_ALIVE);
  }

  @Test
  void refusesTagThatDoesNotFit() {
    Client client = new Client(group, replica);
    client.send(RecordType.READ, 1, 1L << 32, 0);
    assertThat(client.awaitResponses()).containsExactly("UNSUPPORTED");
  }

  private List<Client> connect(int count) {
    List<Client> clients = new ArrayList<>();
    while (clients.size() < count) {
      clients.add(new Client(group, replica));
    }
    return clients;
  }

  private void awaitReleased() {
    Await.until(
        "all memory is released",
        () ->
            process.requests().used() == 0
                && process.responses().used() == 0
                && process.results().used() == 0
                && process.unread().used() == 0);
  }

  private static final class Client extends FakeStream<Frame> {
    int sent;

    Client(ClientMemory memory, EchoRequestHandler replica) {
      var service = new ClientService(new TestConfig().server(), memory);
      service.open(replica);
      service.accept(this, new Metadata());
      var hello =
          ClientHello.newBuilder().setProtocolVersion(GrpcMethodDescriptors.PROTOCOL_VERSION);
      receive(new Frame.Hello(hello.build().toByteArray()));
    }

    private void receive(Frame frame) {
      assertThat(requested.getAndDecrement()).isOne();
      listener.onMessage(frame);
    }

    boolean isBackedUp() {
      return ((ClientConnection) listener).isBackedUp();
    }

    void sendUntilPaused(int commandsMax) {
      while (requested.get() > 0 && sent < commandsMax) {
        submit(LARGE);
      }
    }

    void submit(int bytes) {
      send(RecordType.COMMAND, CommandKind.PLAIN.number(), sent, bytes);
    }

    void send(int type, int detail, long tag, int bytes) {
      RecordBatch frame = new RecordBatch(0);
      frame.append(type, detail, tag, 0, 0, 0, new byte[bytes], 0, bytes);
      sent++;
      receive(new Frame.Records(frame));
    }

    List<String> awaitResponses() {
      framesMax = Integer.MAX_VALUE;
      listener.onReady();
      Await.until("all calls are answered", () -> responses().size() == sent);
      return responses();
    }

    private List<String> responses() {
      List<String> responses = new ArrayList<>();
      frames(StreamType.CLIENT)
          .forEach(frame -> {
            while (frame instanceof Frame.Records(RecordBatch records) && records.advance()) {
              responses.add(
                  records.type() == RecordType.DONE
                      ? "done"
                      : RefusalCodec.read(records).code().name());
            }
          });
      return responses;
    }
  }
}
