// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.mux;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.quorate.api.GroupId;
import io.quorate.grpc.FakeStream;
import io.quorate.grpc.TestConfig;
import io.quorate.grpc.codec.Frame;
import io.quorate.grpc.codec.FrameCodec;
import io.quorate.grpc.codec.FrameStream;
import io.quorate.grpc.codec.MessageStream;
import io.quorate.grpc.codec.RecordBatch;
import io.quorate.grpc.codec.StreamType;
import java.io.ByteArrayInputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Connects two ends of a shared stream directly, and runs their event loop by hand. */
final class SharedStreamTest {
  private static final int MESSAGE_BYTES_MAX = 2 << 20;

  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final Map<String, Group> accepted = new HashMap<>();
  private final List<String> deliveries = new ArrayList<>();
  private final End client = new End();
  private final End server = new End();

  private final class End extends FakeStream<List<Packet>> {
    final SharedStream shared =
        new SharedStream(StreamType.CLIENT, this, TestConfig.LOOPS, tasks::add, this::accept);

    End() {
      shared.start(() -> {}, _ -> {});
    }

    @Override
    public void write(FrameStream frame) {
      super.write(frame);
      List<Packet> packets = parse(written.getLast());
      tasks.add(() -> (this == client ? server : client).shared.onMessage(packets));
    }

    void blockAfter(int frames) {
      framesMax = written.size() + frames;
    }

    private void accept(VirtualStream stream, String name) {
      Group group = new Group(name, stream);
      accepted.put(name, group);
      stream.start(group);
    }
  }

  private final class Group implements MessageStream.Listener<Frame> {
    final String name;
    final VirtualStream stream;
    final Queue<Integer> unsent = new ArrayDeque<>();
    final List<Integer> receivedSizes = new ArrayList<>();
    final List<Status.Code> ends = new ArrayList<>();
    @Nullable String endReason;
    boolean stuck;

    Group(String name, VirtualStream stream) {
      this.name = name;
      this.stream = stream;
      stuck = name.equals("stuck");
    }

    void send(int count, int bytes) {
      unsent.addAll(Collections.nCopies(count, bytes));
      onReady();
    }

    @Override
    public void onReady() {
      while (!unsent.isEmpty() && stream.isReady()) {
        stream.write(frameOf(unsent.remove()));
      }
    }

    @Override
    public void onMessage(Frame frame) {
      if (name.equals("throwing")) {
        throw new IllegalStateException("injected failure");
      }
      deliveries.add(name);
      RecordBatch records = ((Frame.Records) frame).records();
      records.advance();
      receivedSizes.add(records.payloadBytes());
      if (!stuck) {
        stream.request();
      }
    }

    @Override
    public void onClose(Status status) {
      ends.add(status.getCode());
      endReason = status.getDescription();
    }
  }

  private static FrameStream frameOf(int bytes) {
    var records = new RecordBatch(bytes);
    records.append(1, 0, 0, 0, 0, 0, new byte[bytes], 0, bytes);
    return FrameCodec.encodeRecords(records);
  }

  private static List<Packet> parse(byte[] frame) {
    return PacketCodec.parse(StreamType.CLIENT, new ByteArrayInputStream(frame));
  }

  private Group open(String name) {
    Group group = new Group(name, client.shared.newStream(GroupId.of(name)));
    group.stream.start(group);
    runTasks();
    return group;
  }

  private void runTasks() {
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
  }

  @Test
  void noMessageFollowsALostFrame() {
    Group group = open("orders");
    group.send(1, 10);
    client.beforeWrite =
        () -> {
          client.beforeWrite = () -> {};
          throw new OutOfMemoryError("injected failure");
        };
    group.send(1, 10_000);
    runTasks();
    assertThat(deliveries).isEmpty();
    assertThat(group.ends).containsExactly(Status.Code.INTERNAL);
  }

  @Test
  void oneFrameCarriesManyGroups() {
    List<Group> groups = IntStream.range(0, 100).mapToObj(i -> open("g" + i)).toList();
    client.written.clear();
    groups.forEach(group -> group.send(1, 256));
    runTasks();
    assertThat(deliveries).hasSize(100).doesNotHaveDuplicates();
    assertThat(client.written).hasSize(1);
  }

  @Test
  void messagesOfAllSizesArriveInOrderBeforeTheEnd() {
    Group group = open("orders");
    Random random = new Random(1);
    List<Integer> sizes =
        random.ints(300, 0, 16).mapToObj(bits -> random.nextInt(1 << bits)).toList();
    sizes.forEach(bytes -> group.send(1, bytes));
    group.stream.close(Status.ABORTED.withDescription("closing"));
    runTasks();
    assertThat(accepted.get("orders").receivedSizes).isEqualTo(sizes);
    assertThat(accepted.get("orders").endReason).isEqualTo("closing");
  }

  @Test
  void groupThatDoesNotReadBlocksOnlyItsOwnSender() {
    Group stuck = open("stuck");
    stuck.send(10, 1 << 20);
    open("orders").send(10, 1 << 20);
    runTasks();
    assertThat(deliveries).filteredOn("stuck"::equals).as("starting requests one").hasSize(1);
    assertThat(deliveries).hasSize(11);
    assertThat(stuck.unsent).hasSize(5);

    accepted.get("stuck").stuck = false;
    accepted.get("stuck").stream.request();
    runTasks();
    assertThat(deliveries).hasSize(20);
    assertThat(stuck.ends).isEmpty();
  }

  @Test
  void groupsTakeTurnsOnACongestedStream() {
    Group flooding = open("flooding");
    Group orders = open("orders");
    client.blockAfter(0);
    flooding.send(50, 64 << 10);
    orders.send(2, 64 << 10);
    sendFrames(4);
    assertThat(deliveries).containsExactly("flooding", "orders", "flooding", "orders");
  }

  @Test
  void smallMessagesGoFirstButDoNotStarveLargeOnes() {
    List<Group> flooding = IntStream.range(0, 10).mapToObj(i -> open("flooding" + i)).toList();
    Group orders = open("orders");
    client.blockAfter(0);
    flooding.forEach(group -> group.send(100, 64 << 10));
    sendFrames(30);
    for (int i = 0; i < 20; i++) {
      deliveries.clear();
      orders.send(1, 100);
      sendFrames(2);
      assertThat(deliveries).startsWith("orders");
    }

    deliveries.clear();
    orders.send(1_000, 5 << 10);
    sendFrames(500);
    assertThat(deliveries).containsAll(accepted.keySet());
  }

  private void sendFrames(int count) {
    for (int i = 0; i < count; i++) {
      client.blockAfter(1);
      client.shared.onReady();
      runTasks();
    }
  }

  @Test
  void faultyGroupsEndOnlyTheirOwnStreams() {
    Group orders = open("orders");
    Group oversized = open("oversized");
    Group throwing = open("throwing");
    Group ignoringWindow = open("stuck");
    oversized.send(1, MESSAGE_BYTES_MAX);
    for (int i = 0; i < 6; i++) {
      ignoringWindow.stream.write(frameOf(1 << 20));
    }
    throwing.send(1, 1);
    orders.send(1, 1);
    runTasks();
    assertThat(oversized.ends).containsExactly(Status.Code.RESOURCE_EXHAUSTED);
    assertThat(ignoringWindow.ends).containsExactly(Status.Code.RESOURCE_EXHAUSTED);
    assertThat(throwing.ends).containsExactly(Status.Code.INTERNAL);
    assertThat(orders.ends).isEmpty();
    assertThat(deliveries).containsExactly("stuck", "orders");
  }

  @Test
  void endIsSentEvenIfTheStreamIsCongested() {
    Group stuck = open("stuck");
    stuck.send(10, 1 << 20);
    client.framesMax = 0;
    stuck.stream.close(Status.UNAVAILABLE);
    runTasks();
    assertThat(accepted.get("stuck").ends).containsExactly(Status.Code.UNAVAILABLE);
  }

  @Test
  void closeEndsEarlierAndLaterStreamsOnce() {
    Group orders = open("orders");
    client.shared.close(Status.UNAVAILABLE);
    orders.stream.close(Status.CANCELLED);
    assertThat(open("late").ends).containsExactly(Status.Code.UNAVAILABLE);
    assertThat(orders.ends).containsExactly(Status.Code.UNAVAILABLE);
  }

  @Test
  void detectsEveryFlippedBitOfAHeader() {
    for (int bit = 0; bit < 8 * PacketCodec.HEADER_BYTES; bit++) {
      byte[] header = PacketCodec.header(PacketCodec.ACCEPT, 7, 0);
      header[bit / 8] ^= (byte) (1 << (bit % 8));
      assertThat(parse(header)).singleElement().isInstanceOf(Packet.Malformed.class);
    }
  }
}
