// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package released;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.api.effect.Effect;
import io.quorate.api.effect.GivenUp;
import io.quorate.api.error.CommandRejected;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.node.GroupConfig;
import io.quorate.node.QuorateClient;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import io.quorate.rocksdb.RocksState;
import io.quorate.rocksdb.RocksStateMachine;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

/**
 * A program whose commands throw after they have changed everything. {@code Payouts store} leaves a
 * log with such a command, such a result of a handler, and a retry of an overtaken dead letter.
 * {@code Payouts resume} checks that they replay as before, and that a new command is rolled back.
 */
public final class Payouts implements RocksStateMachine {
  private static final Path EXPECTED = Path.of("expected.txt");
  private static volatile boolean receiverDown = true;

  private final RocksState state = RocksState.open(Path.of("state"));

  @Override
  public RocksState state() {
    return state;
  }

  @Override
  public byte[] apply(byte[] command, ApplyContext context) {
    String text = new String(command, UTF_8);
    state.put(command, command);
    context.publish(command);
    if (!text.startsWith("fail")) {
      context.emit(Effect.of("directory", "ann", command));
      return new byte[0];
    }
    context.emit(Effect.of("unhandled", text, command));
    context.schedule(text, context.time().plus(Duration.ofDays(36_500)), command);
    throw new CommandRejected("TOO_LATE", text);
  }

  @Override
  public byte[] query(byte[] query) {
    List<String> keys = new ArrayList<>();
    state.scan(new byte[0], (key, value) -> keys.add(new String(key, UTF_8)));
    return (keys + " " + HexFormat.of().formatHex(state.digest())).getBytes(UTF_8);
  }

  public static void main(String[] args) throws Exception {
    int port;
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = free.getLocalPort();
    }
    Path config = Path.of("payouts.conf");
    Files.writeString(
        config,
        "quorate { group = payouts, backend = raft, members.n1 = \"127.0.0.1:" + port + "\" }");
    QuorateNode node =
        QuorateNode.builder(QuorateConfig.load(config, NodeId.of("n1")), new Payouts())
            .effects("directory", (payload, attempt) -> deliver(new String(payload, UTF_8)))
            .start();
    QuorateClient client = QuorateClient.connect(GroupConfig.load(config, Map.of()));
    if (args[0].equals("store")) {
      store(client);
      Files.writeString(EXPECTED, describe(node, client));
    } else {
      expect(Files.readString(EXPECTED), describe(node, client));
      submit(client, "fail again");
      expect(Files.readString(EXPECTED), describe(node, client));
      System.out.println("failed commands were replayed");
    }
    Runtime.getRuntime().halt(0);
  }

  private static byte[] deliver(String change) throws GivenUp {
    if (change.equals("grant") && receiverDown) {
      throw new GivenUp("the receiver is down");
    }
    return change.equals("grant") ? "fail as a result".getBytes(UTF_8) : null;
  }

  private static void store(QuorateClient client) throws Exception {
    List.of("grant", "revoke", "fail").forEach(command -> submit(client, command));
    await(() -> effects(client).equals(List.of("grant", "fail")));
    receiverDown = false;
    client.admin().retryEffect(client.admin().deadLetters().join().getFirst().id()).join();
    await(() -> effects(client).equals(List.of("fail", "fail as a result")));
  }

  private static void submit(QuorateClient client, String command) {
    client.log().submit(command.getBytes(UTF_8)).exceptionally(rejected -> null).join();
  }

  private static List<String> effects(QuorateClient client) {
    return client.admin().effects().join().stream()
        .map(pending -> new String(pending.effect().payload(), UTF_8))
        .toList();
  }

  private static String describe(QuorateNode node, QuorateClient client) throws Exception {
    byte[] state = node.log().read(new byte[0], ReadConsistency.LINEARIZABLE).join();
    List<String> events = new ArrayList<>();
    try (var watch = node.log().watch(1)) {
      Duration timeout = Duration.ofSeconds(30);
      for (var event = watch.next(timeout); event != null; event = watch.next(timeout)) {
        events.add(new String(event.payload(), UTF_8));
        timeout = Duration.ofMillis(events.size() < 4 ? 30_000 : 100);
      }
    }
    return "state %s\neffects %s\nevents %s\ntimers %s\n"
        .formatted(
            new String(state, UTF_8),
            effects(client),
            events,
            node.status().counters().get("timers"));
  }

  private static void await(Callable<Boolean> condition) throws Exception {
    for (int polls = 0; !condition.call(); polls++) {
      expect(true, polls < 1500);
      Thread.sleep(20);
    }
  }

  private static void expect(Object expected, Object actual) {
    if (!expected.equals(actual)) {
      new AssertionError("expected " + expected + ", but was " + actual).printStackTrace();
      Runtime.getRuntime().halt(1);
    }
  }
}
