// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.mux;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Attributes;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.quorate.api.GroupId;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.grpc.MessageStream;
import io.quorate.grpc.codec.CallFrame;
import io.quorate.grpc.codec.GroupHeader;
import io.quorate.grpc.codec.GrpcMethodDescriptors;
import io.quorate.grpc.codec.MessageLimit;
import io.quorate.grpc.codec.RefusalCodec;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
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

  private final class End implements MessageStream<InputStream> {
    final SharedStream<CallFrame> shared =
        new SharedStream<>(
            GrpcMethodDescriptors.CALLS,
            this,
            this::accept,
            Attributes.EMPTY,
            MessageLimit.headers(MESSAGE_BYTES_MAX),
            tasks::add);
    int frames;
    boolean failNextWrite;
    int framesMax = Integer.MAX_VALUE;

    @Override
    public boolean isReady() {
      return frames < framesMax;
    }

    @Override
    public void write(InputStream frame) {
      if (failNextWrite) {
        failNextWrite = false;
        throw new OutOfMemoryError("injected failure");
      }
      frames++;
      List<Packet<CallFrame>> packets = parse(frame);
      tasks.add(() -> (this == client ? server : client).shared.onFrame(packets));
    }

    @Override
    public void request() {}

    @Override
    public void close(Status status, Metadata trailers) {}

    private void accept(VirtualStream<CallFrame> stream, String name) {
      Group group = new Group(name, stream);
      accepted.put(name, group);
      stream.listen(group);
      stream.request(name.equals("stuck") ? 0 : Integer.MAX_VALUE);
    }
  }

  private final class Group extends ClientCall.Listener<CallFrame> {
    final String name;
    final VirtualStream<CallFrame> stream;
    final Queue<CallFrame> unsent = new ArrayDeque<>();
    final List<Integer> receivedSizes = new ArrayList<>();
    final List<Status.Code> ends = new ArrayList<>();
    @Nullable Refusal refusal;

    Group(String name, VirtualStream<CallFrame> stream) {
      this.name = name;
      this.stream = stream;
    }

    void send(int count, int bytes) {
      unsent.addAll(Collections.nCopies(count, new CallFrame.Hello(new byte[bytes])));
      onReady();
    }

    @Override
    public void onReady() {
      while (!unsent.isEmpty() && stream.isReady()) {
        stream.sendMessage(unsent.remove());
      }
    }

    @Override
    public void onMessage(CallFrame frame) {
      if (name.equals("throwing")) {
        throw new IllegalStateException("injected failure");
      }
      deliveries.add(name);
      receivedSizes.add(((CallFrame.Hello) frame).message().length);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      ends.add(status.getCode());
      refusal = RefusalCodec.fromTrailers(status, trailers);
    }
  }

  private static List<Packet<CallFrame>> parse(InputStream frame) {
    return PacketCodec.serverMethod(GrpcMethodDescriptors.CALLS).parseRequest(frame);
  }

  private Group open(String name) {
    Group group = new Group(name, new VirtualStream<>(client.shared, accepted.size() + 1L));
    group.stream.start(group, GroupHeader.of(GroupId.of(name)));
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
    client.failNextWrite = true;
    group.send(1, 10_000);
    runTasks();
    assertThat(deliveries).isEmpty();
    assertThat(group.ends).containsExactly(Status.Code.INTERNAL);
  }

  @Test
  void oneFrameCarriesManyGroups() {
    List<Group> groups = IntStream.range(0, 100).mapToObj(i -> open("g" + i)).toList();
    client.frames = 0;
    groups.forEach(group -> group.send(1, 256));
    runTasks();
    assertThat(deliveries).hasSize(100).doesNotHaveDuplicates();
    assertThat(client.frames).isEqualTo(1);
  }

  @Test
  void messagesOfAllSizesArriveInOrderBeforeTheEnd() {
    Group group = open("orders");
    Random random = new Random(1);
    List<Integer> sizes =
        random.ints(300, 0, 16).mapToObj(bits -> random.nextInt(1 << bits)).toList();
    sizes.forEach(bytes -> group.send(1, bytes));
    Refusal refusal = Refusal.of(RefusalCode.CLOSED, "closing");
    group.stream.end(RefusalCodec.toStatus(refusal).getStatus(), RefusalCodec.toTrailers(refusal));
    runTasks();
    assertThat(accepted.get("orders").receivedSizes).isEqualTo(sizes);
    assertThat(accepted.get("orders").refusal).isEqualTo(refusal);
  }

  @Test
  void groupThatDoesNotReadBlocksOnlyItsOwnSender() {
    Group stuck = open("stuck");
    stuck.send(10, 1 << 20);
    open("orders").send(10, 1 << 20);
    runTasks();
    assertThat(deliveries).hasSize(10).containsOnly("orders");
    assertThat(stuck.unsent).hasSize(6);

    accepted.get("stuck").stream.request(10);
    runTasks();
    assertThat(deliveries).hasSize(20);
    assertThat(stuck.ends).isEmpty();
  }

  @Test
  void groupsTakeTurnsOnACongestedStream() {
    Group flooding = open("flooding");
    Group orders = open("orders");
    client.framesMax = client.frames;
    flooding.send(50, 64 << 10);
    orders.send(2, 64 << 10);
    sendFrames(4);
    assertThat(deliveries).containsExactly("flooding", "orders", "flooding", "orders");
  }

  @Test
  void smallMessagesGoFirstButDoNotStarveLargeOnes() {
    List<Group> flooding = IntStream.range(0, 10).mapToObj(i -> open("flooding" + i)).toList();
    Group orders = open("orders");
    client.framesMax = client.frames;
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
      client.framesMax = client.frames + 1;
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
    for (int i = 0; i < 5; i++) {
      ignoringWindow.stream.sendMessage(new CallFrame.Hello(new byte[1 << 20]));
    }
    throwing.send(1, 1);
    orders.send(1, 1);
    runTasks();
    assertThat(oversized.ends).containsExactly(Status.Code.RESOURCE_EXHAUSTED);
    assertThat(ignoringWindow.ends).containsExactly(Status.Code.RESOURCE_EXHAUSTED);
    assertThat(throwing.ends).containsExactly(Status.Code.INTERNAL);
    assertThat(orders.ends).isEmpty();
    assertThat(deliveries).containsExactly("orders");
  }

  @Test
  void endIsSentEvenIfTheStreamIsCongested() {
    Group stuck = open("stuck");
    stuck.send(10, 1 << 20);
    client.framesMax = 0;
    stuck.stream.end(Status.UNAVAILABLE, new Metadata());
    runTasks();
    assertThat(accepted.get("stuck").ends).containsExactly(Status.Code.UNAVAILABLE);
  }

  @Test
  void closeEndsEarlierAndLaterStreamsOnce() {
    Group orders = open("orders");
    client.shared.close(Status.UNAVAILABLE);
    orders.stream.end(Status.CANCELLED, new Metadata());
    assertThat(open("late").ends).containsExactly(Status.Code.UNAVAILABLE);
    assertThat(orders.ends).containsExactly(Status.Code.UNAVAILABLE);
  }

  @Test
  void detectsEveryFlippedBitOfAHeader() {
    for (int bit = 0; bit < 8 * PacketCodec.HEADER_BYTES; bit++) {
      byte[] header = PacketCodec.header(PacketCodec.ACCEPT, 7, 0);
      header[bit / 8] ^= (byte) (1 << (bit % 8));
      assertThat(parse(new ByteArrayInputStream(header)))
          .singleElement()
          .isInstanceOf(Packet.Malformed.class);
    }
  }
}
