// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package witness;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.api.Session;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Keeps a journal of every value that {@code apply} can obtain from Quorate. A query returns the
 * journal. This class uses the API of the first release. {@code Witness2} and so on extend it with
 * what each later release has added.
 *
 * <p>Results are constant, so that Quorate's own verification does not notice a changed value.
 */
public class Witness implements StateMachine, AutoCloseable {
  private final StringBuilder journal = new StringBuilder();

  public Witness(Path directory) {}

  /** Returns an instance of the last subclass. */
  private static Witness create(Path directory) throws ReflectiveOperationException {
    Class<?> type = Witness.class;
    for (int n = 2; Witness.class.getResource("Witness" + n + ".class") != null; n++) {
      type = Class.forName("witness.Witness" + n);
    }
    return (Witness) type.getConstructor(Path.class).newInstance(directory);
  }

  @Override
  public String name() {
    return "witness";
  }

  @Override
  public byte[] apply(byte[] command, ApplyContext context) {
    String text = new String(command, UTF_8);
    note("command", text);
    observe(text, context);
    return new byte[0];
  }

  void observe(String command, ApplyContext context) {
    note("position", context.index(), context.epoch(), context.timeNanos());
    RandomGenerator random = context.random();
    byte[] bytes = new byte[11];
    random.nextBytes(bytes);
    note("random", bytes, random.nextBoolean(), random.nextDouble(), random.nextFloat());
    note("ints", random.nextInt(), random.nextInt(1000), random.nextInt(-5, Integer.MAX_VALUE));
    note("longs", random.nextLong(), random.nextLong(1000), random.nextLong(-5, Long.MAX_VALUE));
    note("ranges", random.nextDouble(7), random.nextDouble(1, 7), random.nextFloat(1, 7));
    note("inherited", random.nextGaussian(), random.nextExponential(), random.ints(3, 0, 9).sum());
    note("ids", NodeId.of("n1"), GroupId.of("g"), NodeId.of("n10").compareTo(NodeId.of("n9")));
  }

  final void note(String name, Object... values) {
    List<String> words = new ArrayList<>();
    for (Object value : values) {
      words.add(value instanceof byte[] bytes ? HexFormat.of().formatHex(bytes) : "" + value);
    }
    journal.append(name).append(": ").append(String.join(" ", words)).append('\n');
  }

  @Override
  public byte[] query(byte[] query) {
    return journal.toString().getBytes(UTF_8);
  }

  @Override
  public SnapshotSource capture() {
    byte[] bytes = query(new byte[0]);
    return out -> {
      new DataOutputStream(out).writeInt(bytes.length);
      out.write(bytes);
    };
  }

  @Override
  public void restore(InputStream in, int version) throws IOException {
    journal.setLength(0);
    journal.append(new String(in.readNBytes(new DataInputStream(in).readInt()), UTF_8));
  }

  @Override
  public void close() {}

  QuorateNode start(QuorateConfig config) {
    return QuorateNode.start(config, this);
  }

  /** Causes the calls of the state machine that no client submits, and waits for them. */
  void trigger(QuorateNode node) throws Exception {}

  static String journalOf(QuorateNode node) {
    return new String(node.log().read(new byte[1], ReadConsistency.LINEARIZABLE).join(), UTF_8);
  }

  static QuorateConfig config(String settings) throws IOException {
    try (var free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String text = "quorate { group = witness, members.n1 = \"127.0.0.1:%s\", %s }";
      return QuorateConfig.parse(text.formatted(free.getLocalPort(), settings), NodeId.of("n1"));
    }
  }

  /**
   * {@code Witness SETTINGS COMMAND...} submits the commands in the current directory, writes
   * {@code journal.txt} and crashes.
   */
  public static void main(String[] args) throws Exception {
    Witness witness = create(Path.of("state"));
    QuorateNode node = witness.start(config(args[0]));
    Session session = node.log().openSession().join();
    for (String command : List.of(args).subList(1, args.length)) {
      switch (command) {
        case "snapshot" -> node.takeSnapshot().join();
        case "trigger" -> witness.trigger(node);
        case "plain" -> node.log().submitIdempotent(command.getBytes(UTF_8)).join();
        default -> session.submit(command.getBytes(UTF_8)).join();
      }
    }
    Files.writeString(Path.of("journal.txt"), journalOf(node));
    Runtime.getRuntime().halt(0);
  }
}
