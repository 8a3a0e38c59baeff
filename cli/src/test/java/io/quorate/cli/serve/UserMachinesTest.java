// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.serve;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.bench.UserMachines;
import io.quorate.cli.CommandResult;
import io.quorate.cli.Main;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import io.quorate.rocksdb.RocksState;
import io.quorate.rocksdb.RocksStateMachine;
import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.EchoStateMachine;
import io.quorate.sim.local.LocalCluster;
import io.quorate.sim.local.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that commands give a user's state machine a directory, and close it. */
@Timeout(300)
public final class UserMachinesTest {
  @TempDir private Path directory;
  private LocalCluster group;
  private Path state;

  /** Writes a file, and reports when it is closed. */
  public static final class OnDisk extends EchoStateMachine implements AutoCloseable {
    static final List<Path> CLOSED = new CopyOnWriteArrayList<>();
    private final Path directory;

    public OnDisk(Path directory) throws IOException {
      this.directory = directory;
      Files.writeString(directory.resolve("file"), "open");
    }

    @Override
    public void close() throws IOException {
      CLOSED.add(directory);
      Files.writeString(directory.resolve("file"), "closed");
    }
  }

  /** Is not {@link AutoCloseable}, like the example in the manual. */
  public record InRocks(RocksState state) implements RocksStateMachine {
    public InRocks(Path directory) {
      this(RocksState.open(directory));
    }

    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      return command;
    }
  }

  /** Has a second constructor, whose path is not a directory. */
  public static final class Configurable extends EchoStateMachine implements AutoCloseable {
    public Configurable() {}

    public Configurable(Path settings) {
      throw new AssertionError(settings);
    }

    @Override
    public void close() throws IOException {
      throw new IOException("cannot close");
    }
  }

  /** Blocks in {@code close}. */
  public static final class Hanging extends EchoStateMachine implements AutoCloseable {
    final CompletableFuture<Boolean> closing = new CompletableFuture<>();
    final CompletableFuture<Boolean> resumed = new CompletableFuture<>();

    @Override
    public void close() {
      closing.complete(true);
      Await.value(resumed);
    }
  }

  /** Has no constructor that a command can call. */
  public static final class Unusable extends EchoStateMachine {
    public Unusable(String directory) {
      throw new AssertionError(directory);
    }
  }

  @BeforeEach
  void configure() {
    OnDisk.CLOSED.clear();
    group = new LocalCluster(directory, "raft", 1);
    state = directory.resolve("data/orders+state/n1");
  }

  private static UserMachines load(Class<? extends StateMachine> type) {
    return UserMachines.load(type.getName(), "");
  }

  @Test
  void eachReplicaKeepsItsOwnDirectoryAndIsClosedOnce() {
    QuorateConfig first = group.config("n1");
    QuorateConfig second = group.set("members.n2", "127.0.0.1:1").config("n2");
    try (UserMachines machines = load(OnDisk.class)) {
      machines.create(first).close();
      machines.create(second);
    }

    assertThat(OnDisk.CLOSED).containsExactly(state, state.resolveSibling("n2"));
    assertThat(state.resolve("file")).hasContent("closed");
  }

  @Test
  void secondInstanceDoesNotTouchADirectoryInUse() throws IOException {
    try (UserMachines machines = load(OnDisk.class)) {
      machines.create(group.config("n1"));
      Files.writeString(state.resolve("file"), "data");

      assertThatThrownBy(() -> machines.create(group.config("n1")))
          .hasMessage(state + " is in use by this process. Stop that replica first");
      assertThat(state.resolve("file")).hasContent("data");
    }
  }

  @Test
  void shutdownWaitsForAMachineThatIsClosing() {
    UserMachines machines = load(Hanging.class);
    UserMachines.Instance instance = machines.create(group.config("n1"));
    Hanging hanging = (Hanging) instance.machine();
    Thread.ofPlatform().daemon().start(instance::close);
    Await.value(hanging.closing);

    Thread hook = Thread.ofPlatform().daemon().start(machines::close);

    Await.until(() -> hook.getState() == Thread.State.BLOCKED, () -> "the shutdown did not wait");
    hanging.resumed.complete(true);
    Await.until(() -> !hook.isAlive(), () -> "the shutdown did not end");
  }

  @Test
  void closesRocksState() {
    try (UserMachines machines = load(InRocks.class)) {
      UserMachines.Instance first = machines.create(group.config("n1"));
      first.close();

      assertThatCode(() -> machines.create(group.config("n1"))).doesNotThrowAnyException();
    }
  }

  @Test
  void prefersNoArgumentsAndToleratesFailedClose() {
    try (UserMachines machines = load(Configurable.class)) {
      assertThat(machines.create(group.config("n1")).machine()).isInstanceOf(Configurable.class);
    }
    assertThat(state.getParent()).doesNotExist();
  }

  @Test
  void reportsDirectoryThatCannotBeCreated() throws IOException {
    Files.createDirectories(directory.resolve("data"));
    Files.createFile(state.getParent());

    assertThatThrownBy(() -> load(OnDisk.class).create(group.config("n1")))
        .hasMessageContainingAll("cannot use " + state, "is a file");
  }

  @ParameterizedTest
  @ValueSource(strings = {"replay data", "compare --commands a.B"})
  void reportsClassWithoutUsableConstructor(String command) {
    CommandResult result = CommandResult.run(command, "--machine", Unusable.class.getName());

    assertThat(result.code()).isEqualTo(2);
    assertThat(result.err())
        .contains(
            "--machine: "
                + Unusable.class.getName()
                + " must be public and have a public constructor that takes no arguments, or only"
                + " a Path for its directory");
  }

  @Test
  void replayClosesBothMachinesAndDeletesTheirDirectories() throws IOException {
    try (QuorateNode node = group.start("n1", new OnDisk(directory))) {
      Await.value(node.log().submit(new byte[] {1}));
    }
    String name = OnDisk.class.getName();

    CommandResult.of("replay", group.data("n1"), "--machine", name, "--old-machine", name)
        .assertSucceeds();

    assertThat(OnDisk.CLOSED)
        .hasSize(2)
        .doesNotHaveDuplicates()
        .allSatisfy(each -> assertThat(each).doesNotExist());
  }

  private void runAndStop() {
    try (UserMachines machines = load(OnDisk.class);
        QuorateNode node = group.start("n1", machines.create(group.config("n1")).machine())) {
      Await.value(node.log().submit(new byte[] {1}));
    }
    assertThat(state).exists();
  }

  @Test
  void destroyDeletesTheDirectoryOfAStoppedReplica() throws IOException {
    runAndStop();
    Files.createSymbolicLink(state.resolve("current"), state.resolve("file"));

    CommandResult.on(group, "admin destroy --yes --node n1").assertSucceeds();

    assertThat(state.getParent()).doesNotExist();
  }

  @Test
  void destroyReportsStateBehindALink() throws IOException {
    Path volume = Files.createDirectory(directory.resolve("volume"));
    Files.createDirectories(state.getParent());
    Files.createSymbolicLink(state, volume);
    runAndStop();

    CommandResult result = CommandResult.on(group, "admin destroy --yes --node n1");

    assertThat(result.code()).isEqualTo(1);
    assertThat(result.err()).contains("kept " + volume.toRealPath());
    assertThat(volume.resolve("file")).exists();
  }

  @Test
  void destroyKeepsTheDirectoryOfAMachineThatIsStarting() {
    runAndStop();
    try (UserMachines machines = load(OnDisk.class)) {
      machines.create(group.config("n1"));

      CommandResult result = CommandResult.on(group, "admin destroy --yes --node n1");

      assertThat(result.code()).isEqualTo(1);
      assertThat(result.err()).contains(state + " is in use");
      assertThat(state.resolve("file")).hasContent("open");
    }
  }

  @Tag("full")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void serveClosesTheMachineAndDeletesItsDirectoryWithTheGroup(boolean manyGroups) {
    try (TestProcess server = serve(manyGroups)) {
      server.awaitLine("ready");
      assertThat(state.resolve("file")).hasContent("open");
      server.terminate().awaitSuccess();
      assertThat(state.resolve("file")).hasContent("closed");
    }

    try (TestProcess server = serve(manyGroups)) {
      server.awaitLine("ready");
      CommandResult.on(group, "admin destroy --yes").assertSucceeds();
      Await.until("the state is deleted", () -> Files.notExists(state.getParent()));
    }
  }

  @Tag("full")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void signalRightAfterDestroyStillDeletesTheDirectory(boolean manyGroups) {
    try (TestProcess server = serve(manyGroups)) {
      server.awaitLine("ready");
      CommandResult.on(group, "admin destroy --yes").assertSucceeds();
      var _ = server.terminate().awaitExit();
    }
    assertThat(state).doesNotExist();
  }

  @Tag("full")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void serveClosesTheMachineIfItsReplicaCannotStart(boolean manyGroups) throws IOException {
    Files.createDirectories(group.data("n1").getParent());
    Files.createFile(group.data("n1"));

    try (TestProcess server = serve(manyGroups)) {
      assertThat(server.awaitExit()).isEqualTo(2);
    }
    assertThat(state.resolve("file")).hasContent("closed");
  }

  private TestProcess serve(boolean manyGroups) {
    String config = manyGroups ? directory.toString() : group.config();
    return TestProcess.java(Main.class, "serve", "--config", config, "--node", "n1")
        .arguments("--machine", OnDisk.class.getName())
        .start();
  }
}
