// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import io.quorate.node.Replay;
import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.FreePorts;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Replays what {@code released/witness} stored on each release. Every command must obtain the
 * values that it obtained then.
 */
@Timeout(300)
@Tag("full")
@Tag("essential")
class ReleasedValuesTest {
  private static final String SETTING = "state-machine.rocks-digest";

  /**
   * The data that does not show its definition of {@code RocksState.digest()}. In the log of
   * 93c39806, the call of {@code upgrade} precedes feature level 1.
   */
  private static final Map<String, String> DIGESTS =
      Map.of(
          "5ac6dd71/s3",
          "history",
          "d022432b/s3",
          "history",
          "93c39806/s3",
          "contents",
          "93c39806/log",
          "contents");

  /** The class that wrote the data of each release. */
  private static final Map<String, String> WITNESSES =
      Map.ofEntries(
          entry("99c6f1c", "Witness"),
          entry("5ac6dd71", "Witness2"),
          entry("d022432b", "Witness3"),
          entry("93c39806", "Witness4"),
          entry("b337d15d9", "Witness4"));

  private static URLClassLoader program;

  @TempDir private Path tempDir;
  private Class<? extends StateMachine> witnessClass;
  private Path directory;

  static Stream<Arguments> storedData() throws IOException {
    return ReleaseArtifacts.names().stream()
        .flatMap(
            release -> Stream.of("log", "snapshot", "s3").map(data -> Arguments.of(release, data)));
  }

  @BeforeAll
  static void compile(@TempDir Path classes) throws IOException {
    ReleaseArtifacts.compile("witness", classes);
    URL[] path = {classes.toUri().toURL()};
    program = new URLClassLoader(path, ReleasedValuesTest.class.getClassLoader());
  }

  @AfterAll
  static void closeProgram() throws IOException {
    program.close();
  }

  @ParameterizedTest
  @MethodSource("storedData")
  void commandsKeepTheirValues(String release, String data) throws Exception {
    unpack(release, data);
    String setting = SETTING + "=" + DIGESTS.getOrDefault(release + "/" + data, "auto");

    String upgraded = run(setting, "new");

    assertThat(upgraded).startsWith(storedJournal() + "command: new");
    assertThat(run(setting)).isEqualTo(upgraded);
  }

  @ParameterizedTest
  @CsvSource({"d022432b, s3, history", "93c39806, level-0, contents", "93c39806, both, contents"})
  void unknownDigestIsRefusedUntilTheSettingDecides(String release, String data, String digest)
      throws Exception {
    unpack(release, data);

    assertThatThrownBy(() -> run("")).hasMessageContaining(SETTING);
    assertThatThrownBy(() -> run("")).hasMessageContaining(SETTING);

    assertThat(run(SETTING + "=" + digest)).isEqualTo(storedJournal());
  }

  @ParameterizedTest
  @CsvSource({"new-raft, auto", "new-s3, auto", "new-s3, history"})
  void newCommandsReplayWithoutTheSetting(String data, String digest) throws Exception {
    unpack("5ac6dd71", data);

    String journal = run(SETTING + "=" + digest, "first", "second");

    assertThat(run("")).isEqualTo(journal);
  }

  /** A state machine may cache the digest for its next command, or use it to check a snapshot. */
  @ParameterizedTest
  @CsvSource({"d022432b, auto", "93c39806, history"})
  void captureAndRestoreGetTheDigestOfTheCommands(String release, String digest) throws Exception {
    unpack(release, "snapshot");
    StateMachine witness = newWitness();
    Map<String, Boolean> matches = new ConcurrentHashMap<>();
    InvocationHandler observer =
        (proxy, method, arguments) -> {
          Object result = method.invoke(witness, arguments);
          if (method.getName().matches("capture|restore")) {
            String line = "digest: " + HexFormat.of().formatHex(witness.digest());
            matches.merge(method.getName(), journalOf(witness).contains(line), Boolean::logicalOr);
          }
          return result;
        };
    var observed =
        (StateMachine)
            Proxy.newProxyInstance(program, new Class<?>[] {StateMachine.class}, observer);

    try (var state = (AutoCloseable) witness;
        var node = QuorateNode.start(config(SETTING + "=" + digest), observed)) {
      // The definition changes with the level, so the command and the snapshot must both follow it.
      Await.untilAsserted(
          () -> assertThat(node.status().protocol().details()).containsEntry("feature_level", "1"));
      node.log().submitIdempotent("new".getBytes(UTF_8)).join();
      node.takeSnapshot().join();
    }

    assertThat(matches).isEqualTo(Map.of("capture", true, "restore", true));
  }

  @ParameterizedTest
  @CsvSource({"5ac6dd71, false", "d022432b, true", "93c39806, false"})
  void offlineReplayUsesTheDigestOfTheReplica(String release, boolean upgraded) throws Exception {
    unpack(release, "log");
    String journal = upgraded ? run("", "new") : storedJournal();
    StateMachine witness = newWitness();

    try (var state = (AutoCloseable) witness) {
      var report = Replay.of(directory.resolve("data/witness/n1").toString()).run(witness);

      assertThat(report.difference()).isEmpty();
      assertThat(journalOf(witness)).isEqualTo(journal);
    }
  }

  private static String journalOf(StateMachine witness) {
    return new String(witness.query(new byte[1]), UTF_8);
  }

  private void unpack(String release, String data) throws IOException, ClassNotFoundException {
    ReleaseArtifacts.unpack(ReleaseArtifacts.directory(release).resolve("witness.zip"), tempDir);
    witnessClass =
        program.loadClass("witness." + WITNESSES.get(release)).asSubclass(StateMachine.class);
    directory = tempDir.resolve(data);
  }

  private String storedJournal() throws IOException {
    return Files.readString(directory.resolve("journal.txt"));
  }

  private QuorateConfig config(String settings) {
    String backend =
        directory.toString().endsWith("s3")
            ? "s3, s3 { store = folder, folder = \"%s/objects\" }".formatted(directory)
            : "raft";
    String text =
        """
        quorate {
          group = witness, members.n1 = "127.0.0.1:%s", data-dir = "%s/data", backend = %s
          %s
        }
        """
            .formatted(FreePorts.nextPorts(1).getFirst(), directory, backend, settings);
    return QuorateConfig.parse(text, NodeId.of("n1"));
  }

  private StateMachine newWitness() throws ReflectiveOperationException {
    return witnessClass.getConstructor(Path.class).newInstance(directory.resolve("state"));
  }

  /** Starts the replica, submits the commands and returns the journal. */
  private String run(String settings, String... commands) throws Exception {
    StateMachine machine = newWitness();
    try (var state = (AutoCloseable) machine;
        var node = QuorateNode.start(config(settings), machine)) {
      for (String command : commands) {
        node.log().submitIdempotent(command.getBytes(UTF_8)).join();
      }
      var journal = node.log().read(new byte[1], ReadConsistency.LINEARIZABLE);
      node.onHalt(reason -> journal.completeExceptionally(new IllegalStateException(reason)));
      return new String(journal.join(), UTF_8);
    }
  }
}
