// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package released;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.api.effect.Effect;
import io.quorate.api.effect.EffectHandler;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.Codec;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.TypedStateMachine;
import io.quorate.api.typed.TypedLog;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A program with records as commands, timers and effects. {@code Reminders store} leaves a snapshot
 * with two pending timers and a pending effect. {@code Reminders resume} checks them.
 */
public final class Reminders
    implements TypedStateMachine<Reminders.Command, Reminders.Notes, String> {
  public sealed interface Command {}

  public record Begin() implements Command {}

  public record Note(String text) implements Command {}

  public record Cancel(String timer) implements Command {}

  public record Notes(List<String> texts) {}

  private static final Codec<Command> COMMANDS = Codec.of(Command.class);
  private static final Codec<Notes> NOTES = Codec.of(Notes.class);
  private static final Path KEY_FILE = Path.of("effect-key.txt");

  private final List<String> texts = new ArrayList<>();

  @Override
  public Notes applyTyped(Command command, ApplyContext context) {
    switch (command) {
      case Begin begin -> {
        texts.add("begun");
        context.schedule("soon", context.time().plusSeconds(2), note("timer fired"));
        context.schedule("late", context.time().plus(Duration.ofDays(36_500)), note("too early"));
        context.emit(Effect.of("mail", "ann", note("mail sent")));
      }
      case Note note -> texts.add(note.text());
      case Cancel cancel -> texts.add("cancelled: " + context.cancel(cancel.timer()));
    }
    return queryTyped("");
  }

  private static byte[] note(String text) {
    return COMMANDS.encode(new Note(text));
  }

  @Override
  public Notes queryTyped(String unused) {
    return new Notes(texts.stream().sorted().toList());
  }

  @Override
  public SnapshotSource capture() {
    byte[] state = NOTES.encode(queryTyped(""));
    return out -> out.write(state);
  }

  @Override
  public void restore(InputStream in, int version) throws IOException {
    texts.clear();
    texts.addAll(NOTES.decode(in.readAllBytes()).texts());
  }

  public static void main(String[] args) throws Exception {
    if (args[0].equals("store")) {
      store();
    } else {
      resume();
    }
  }

  /** Halts the JVM after a snapshot, while the handler of the effect is still running. */
  private static void store() throws Exception {
    CompletableFuture<String> key = new CompletableFuture<>();
    QuorateNode node =
        start(
            (payload, attempt) -> {
              key.complete(attempt.key());
              return new CompletableFuture<byte[]>().get();
            });
    var log = TypedLog.of(node.log(), new Reminders());
    log.submitIdempotent(new Begin()).join();
    Files.writeString(KEY_FILE, key.join());
    node.takeSnapshot().join();
    expect(List.of("begun"), log.read("", ReadConsistency.LINEARIZABLE).join().texts());
    Runtime.getRuntime().halt(0);
  }

  private static void resume() throws Exception {
    CompletableFuture<String> key = new CompletableFuture<>();
    try (QuorateNode node =
        start(
            (payload, attempt) -> {
              key.complete(attempt.key());
              return payload;
            })) {
      expect(Files.readString(KEY_FILE), key.get(30, TimeUnit.SECONDS));
      var log = TypedLog.of(node.log(), new Reminders());
      long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
      while (log.read("", ReadConsistency.LINEARIZABLE).join().texts().size() < 3
          && System.nanoTime() - deadline < 0) {
        Thread.sleep(20);
      }
      expect(
          List.of("begun", "cancelled: true", "mail sent", "timer fired"),
          log.submitIdempotent(new Cancel("late")).join().result().texts());
    }
    System.out.println("timers and effects were resumed");
  }

  private static QuorateNode start(EffectHandler mail) throws IOException {
    int port;
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = free.getLocalPort();
    }
    String config =
        "quorate { group = reminders, backend = raft, members.n1 = \"127.0.0.1:" + port + "\" }";
    return QuorateNode.builder(QuorateConfig.parse(config, NodeId.of("n1")), new Reminders())
        .effects("mail", mail)
        .start();
  }

  private static void expect(Object expected, Object actual) {
    if (!expected.equals(actual)) {
      throw new AssertionError("expected " + expected + ", but was " + actual);
    }
  }
}
