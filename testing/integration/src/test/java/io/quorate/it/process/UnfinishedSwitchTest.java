// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.group.LogSeal;
import io.quorate.core.protocol.StopReason;
import io.quorate.node.QuorateNode;
import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.FreePorts;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Destroys or moves a group whose switch to S3 only n3 could complete. */
@Tag("full")
@Timeout(300)
final class UnfinishedSwitchTest {
  private static final List<String> STUCK = List.of("n1", "n2");

  private final Set<String> checked = ConcurrentHashMap.newKeySet();
  private final Set<String> sealed = ConcurrentHashMap.newKeySet();
  private final Set<String> failing = ConcurrentHashMap.newKeySet();
  @TempDir private Path directory;
  @AutoClose private LocalCluster group;

  @ParameterizedTest(name = "from {0}, uploaded: {1}, stopped: {2}, n3 returns first: {3}")
  @CsvSource({
    "raft, true, false, true",
    "raft, true, true, false",
    "raft, false, false, false",
    "raft, false, true, true",
    "s3, true, true, true",
    "s3, false, false, false"
  })
  void oldStateDoesNotComeBack(
      String backend, boolean uploaded, boolean stopped, boolean returnsFirst) throws IOException {
    Path source = directory.resolve(backend.equals("s3") ? "source" : "bucket");
    group =
        new LocalCluster(directory, backend, 3).set("s3.store", "folder").set("s3.folder", source);
    startAndIncrement();
    if (backend.equals("s3")) {
      group.awaitRegistration();
    }
    failing.addAll(group.names());
    group.set("s3.folder", directory.resolve("bucket"));
    startSwitch();
    group.set("s3.folder", source);
    stopThirdAfterItsSnapshot(uploaded);

    if (stopped) {
      STUCK.forEach(group::kill);
      Directories.copy(source, directory.resolve("copy"));
      assertThat(run("destroy", "--node=n1", "--set=s3.folder=" + directory.resolve("copy")).err())
          .contains("nothing was deleted", "does not name");
      STUCK.forEach(
          node -> assertThat(run("destroy", "--node", node).out()).contains("are deleted"));
    } else {
      assertThat(run("destroy").out()).contains("n1 has deleted", "n2 has deleted");
      STUCK.forEach(group::stop);
    }

    failing.clear();
    group.set("backend", "s3").set("s3.folder", directory.resolve("bucket"));
    if (returnsFirst) {
      assertThirdIsExcluded();
    }
    STUCK.forEach(group::start);
    assertThat(increment()).isEqualTo(1);
    assertThirdIsExcluded();
    assertThat(run("destroy", "--node=n3").code()).isZero();
    assertThat(increment()).isEqualTo(2);
  }

  @ParameterizedTest(name = "uploaded: {0}")
  @CsvSource({"true", "false"})
  void movedGroupCompletesTheSwitchOnlyIfItsFileNamesTheBucket(boolean uploaded)
      throws IOException {
    group = new LocalCluster(directory, "raft", 3);
    startAndIncrement();
    List<String> names = group.names();
    String withoutBucket = Files.readString(group.configFile());
    failing.addAll(names);
    group.set("s3.store", "folder").set("s3.folder", directory.resolve("bucket"));
    startSwitch();
    stopThirdAfterItsSnapshot(uploaded);
    group.killAll();
    failing.clear();
    Files.writeString(group.configFile(), withoutBucket);
    names.forEach(name -> group.set("members." + name, FreePorts.address()));

    STUCK.forEach(group::start);
    for (String name : STUCK) {
      Await.untilAsserted(() ->
          assertThat(group.node(name).status().health())
              .contains("its configuration does not name"));
    }
    String error = group.node("n1").status().health();
    group.killAll();
    group.configure(error.substring(error.indexOf("s3 {"), error.lastIndexOf('}') + 1)).startAll();

    assertThat(increment()).isEqualTo(2);
  }

  private void startAndIncrement() {
    group.withStarter(config -> QuorateNode.start(config, new Counter(config.node().value())));
    group.startAll();
    assertThat(increment()).isEqualTo(1);
  }

  private void startSwitch() {
    var command = new FutureTask<>(() -> run("switch-backend", "--to=s3"));
    Thread.startVirtualThread(command);
    Await.until("the log is sealed", () -> sealed.size() == 3 || command.isDone());
    assertThat(command.cancel(true)).as(() -> command.resultNow().toString()).isTrue();
  }

  private void stopThirdAfterItsSnapshot(boolean uploaded) throws IOException {
    Path bucket = directory.resolve("bucket");
    if (!uploaded) {
      Files.move(bucket, directory.resolve("aside"));
      Files.createFile(bucket);
    }
    failing.remove("n3");
    QuorateNode third = group.node("n3");
    Await.until(
        "n3 has gone ahead",
        () ->
            uploaded
                ? Files.exists(group.data("n3").resolve("backend"))
                : LogSeal.of(third.status().snapshot()) != null);
    group.kill("n3");
    if (!uploaded) {
      Files.delete(bucket);
      Files.move(directory.resolve("aside"), bucket);
    }
  }

  private void assertThirdIsExcluded() {
    QuorateNode old = group.start("n3");
    Await.until("n3 has stopped", () -> old.failure().isPresent());
    assertThat(old.failure()).as("%s", old.status()).contains(StopReason.DESTROYED);
    group.stop("n3");
  }

  private int increment() {
    group.awaitReady();
    return Await.value(group.node("n1").log().submit(new byte[1])).result()[0];
  }

  private CliResult run(String... arguments) {
    return CliResult.on(group, "admin", arguments, "--yes");
  }

  /** Passes the check before a switch, and then fails to write its snapshot. */
  private final class Counter implements StateMachine {
    private final String node;
    private byte count;

    Counter(String node) {
      this.node = node;
    }

    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      return new byte[] {++count};
    }

    @Override
    public SnapshotSource capture() {
      byte captured = count;
      return out -> {
        if (failing.contains(node) && !checked.add(node)) {
          sealed.add(node);
          throw new IOException("injected");
        }
        out.write(captured);
      };
    }

    @Override
    public void restore(InputStream in, int version) throws IOException {
      count = (byte) in.read();
    }
  }
}
