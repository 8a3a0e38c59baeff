// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static io.quorate.it.process.UpgradeLoad.ACKNOWLEDGED;
import static io.quorate.it.process.UpgradeLoad.FAILED;
import static io.quorate.it.process.UpgradeLoad.LOCKED;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordination.Coordination;
import io.quorate.coordination.FencedLock;
import io.quorate.node.QuorateClient;
import io.quorate.s3.endpoint.S3Endpoint;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.LocalCluster;
import io.quorate.sim.local.TestProcess;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Upgrades a group of the latest release while a client holds a lock and writes. */
@Timeout(600)
@Tag("full")
@Tag("essential")
@ResourceLock(MultiProcessCluster.CPU)
final class UpgradeTest {
  private static final List<String> NODES = List.of("n1", "n2", "n3");
  private static final String REFUSED = "protocol version";
  private static final String OLD = "old";
  private static final String NEW = "new";

  private static String released;

  @TempDir private Path directory;
  @AutoClose private MultiProcessCluster group;
  private TestProcess oldClient;

  @BeforeAll
  static void findRelease() throws IOException {
    released = ReleasedJars.classPath();
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "s3"})
  void oneStopOfTheWholeGroup(String backend) throws Exception {
    startRelease(new LocalCluster(directory, backend, NODES.size()));

    group.processes().forEach(TestProcess::terminate);
    group.processes().forEach(TestProcess::awaitSuccess);
    NODES.forEach(this::startUpgraded);

    assertUpgraded(startClient(NEW, ChildClassPath.classPath()));

    // The old release would apply the new entries by its own rules.
    serve("n1", QuorateJvm.release(released, directory));
    assertThat(group.process("n1").awaitExit()).isNotZero();
    assertThat(group.process("n1").out()).contains("identity", "unsupported format version 3");
  }

  /** This is not the documented procedure, so the group may be unavailable in the middle. */
  @ParameterizedTest
  @ValueSource(strings = {"raft", "s3"})
  void oneReplicaAtATime(String backend) throws Exception {
    startRelease(new LocalCluster(directory, backend, NODES.size()));

    TestProcess newClient = startClient(NEW, ChildClassPath.classPath());
    replace("n1");
    group.process("n1").awaitLine(REFUSED);
    group.process("n2").awaitLine(REFUSED);
    if (backend.equals("raft")) {
      awaitWrites(oldClient); // n1 misses these writes, and then forms the majority with n2.
    }
    replace("n2");
    group.process("n2").awaitLine(REFUSED);
    replace("n3");

    assertUpgraded(newClient);
  }

  /** The old replica wakes up with writes in flight, and may still consider itself the leader. */
  @Test
  void oldS3ReplicaHaltsAfterANewOneHasLed() throws Exception {
    // A directory cannot replace the server, because a paused process would keep its file locks.
    try (var store = S3Endpoint.start(S3Endpoint.Options.DIRECTORY_BUCKETS.withBucket("orders"))) {
      startRelease(
          new LocalCluster(directory, "s3", NODES.size())
              .withBucket(store.uri().toString())
              .configure("s3 { probe = false, max-puts-per-second = 0 }"));
      group.process("n1").terminate().awaitExit();
      group.process("n2").terminate().awaitExit();
      awaitWrites(oldClient);
      TestProcess old = group.process("n3");

      old.signal("STOP");
      startUpgraded("n1");
      startUpgraded("n2");
      TestProcess newClient = startClient(NEW, ChildClassPath.classPath());
      awaitWrites(newClient);
      old.signal("CONT");

      assertThat(old.awaitExit()).as(old.output()).isEqualTo(1);
      assertThat(old.out()).contains("unsupported format version");
      startUpgraded("n3");
      assertUpgraded(newClient);
    }
  }

  private void startRelease(LocalCluster configuration) throws URISyntaxException {
    group = new MultiProcessCluster(configuration.configure("s3.snapshot-every-slots = 50"));
    NODES.forEach(node -> serve(node, QuorateJvm.release(released, directory)));
    group.processes().forEach(replica -> replica.awaitLine(QuorateJvm.READY));
    oldClient = startClient(OLD, released);
    awaitWrites(oldClient);
  }

  private void replace(String node) {
    group.process(node).terminate().awaitExit();
    startUpgraded(node);
  }

  private void startUpgraded(String node) {
    serve(node, QuorateJvm.current(directory));
  }

  private void serve(String node, TestProcess.Builder quorate) {
    quorate.arguments("serve", "--config", group.layout().config(), "--node", node);
    group.start(node, quorate.arguments("--machine", "coordination").mergeOutput());
  }

  private TestProcess startClient(String name, String jars) throws URISyntaxException {
    URL classes = UpgradeLoad.class.getProtectionDomain().getCodeSource().getLocation();
    String classPath = jars + File.pathSeparator + Path.of(classes.toURI());
    return start(
        TestProcess.java(classPath, UpgradeLoad.class.getName())
            .jvmOptions(QuorateJvm.SMALL_HEAP)
            .arguments(group.layout().config(), name));
  }

  private TestProcess start(TestProcess.Builder process) {
    return group.startOther(process.mergeOutput());
  }

  private void assertUpgraded(TestProcess newClient) throws InterruptedException {
    group.processes().forEach(replica -> replica.awaitLine(QuorateJvm.READY));
    awaitWrites(newClient);
    oldClient.close();
    assertOldClientIsRefused();

    // The replica that was upgraded last must be able to take part.
    group.process("n1").close();
    awaitWrites(newClient);
    newClient.close();

    try (QuorateClient client = group.layout().connect();
        Coordination coordination = Coordination.of(client.log())) {
      assertKept(coordination, OLD, oldClient);
      assertKept(coordination, NEW, newClient);
    }
  }

  private void assertOldClientIsRefused() {
    TestProcess command =
        start(
            QuorateJvm.release(released, directory)
                .arguments(
                    "locks", "list", "--config", group.layout().config(), "--timeout", "5s"));
    assertThat(command.awaitExit()).isNotZero();
    assertThat(command.out()).contains(REFUSED);
  }

  /** Asserts that a client still holds its lock, and that all its acknowledged writes exist. */
  private static void assertKept(Coordination coordination, String name, TestProcess client)
      throws InterruptedException {
    List<String> lost = new ArrayList<>(printed(client, ACKNOWLEDGED));
    lost.removeAll(coordination.map(name).entries().keySet());
    assertThat(lost).as("lost writes of the %s client", name).isEmpty();

    FencedLock lock = coordination.lock(name);
    long token = Long.parseLong(printed(client, LOCKED).getFirst());
    assertThat(lock.holder().orElseThrow().token()).isEqualTo(token);
    assertThat(lock.tryAcquire(Duration.ZERO)).isEmpty();
  }

  /** Waits until a client has received 200 more acknowledgements. */
  private void awaitWrites(TestProcess client) {
    int wanted = printed(client, ACKNOWLEDGED).size() + 200;
    Await.until(
        () -> printed(client, ACKNOWLEDGED).size() >= wanted,
        () -> "the writes stopped: " + printed(client, FAILED) + group.output());
  }

  /** Returns the rest of each line that starts with a prefix. */
  private static List<String> printed(TestProcess client, String prefix) {
    return client.lines().stream()
        .filter(line -> line.startsWith(prefix))
        .map(line -> line.substring(prefix.length()))
        .toList();
  }
}
