// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.coordination.Coordination;
import io.quorate.coordination.CoordinationStateMachine;
import io.quorate.coordination.Lease;
import io.quorate.samples.kv.KvStateMachine;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.LocalCluster;
import io.quorate.sim.local.TestProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code quorate lock} and the replicas as processes, and kills and pauses them. */
@ResourceLock(MultiProcessCluster.CPU)
final class LockProcessTest {
  /** A grandchild of {@code quorate lock} ignores SIGTERM and keeps writing the token. */
  private static final String WRITER =
      "bash -c 'trap \"\" TERM; exec 3<>/dev/tcp/127.0.0.1/$0; while echo $QUORATE_LOCK_TOKEN >&3"
          + " && read -r reply <&3; do echo $reply; sleep 0.05; done' $0 & wait";

  private final FencedResource resource = new FencedResource();
  private MultiProcessCluster processes;
  @TempDir private Path directory;
  private LocalCluster group;
  private int holders;

  LockProcessTest() throws IOException {}

  @AfterEach
  void stop() throws IOException {
    resource.close();
    if (processes != null) {
      processes.close();
    }
    group.close();
  }

  @Test
  void reportsExitStatuses() throws Exception {
    group = new LocalCluster(directory, "raft", 1, CoordinationStateMachine::new).startAll();
    assertThat(run("--", "sh", "-c", "test $QUORATE_LOCK_TOKEN -gt 0 && exit 7").code())
        .isEqualTo(7);
    assertThat(run("--", "./missing").code()).isEqualTo(127);
    assertThat(run("--lease", "1h", "--", "true").code()).isEqualTo(2);
    assertThat(run("true").err()).contains("put -- before the command");
    assertThat(run("df", "-h").code()).as("-h must not print the help and succeed").isEqualTo(2);
    assertThat(CliResult.run("lock", "--config", group.config(), "--", "echo", "true").code())
        .as("the program must not become the lock's name")
        .isEqualTo(2);
    try (Coordination coordination = Coordination.of(group.node("n1").log())) {
      assertThat(coordination.lock("job").tryAcquire(Duration.ZERO)).isPresent();
      assertThat(run("--wait", "0s", "--", "true").code()).isEqualTo(75);
    }
  }

  @Test
  void rejectsAKeyValueGroup() {
    group = new LocalCluster(directory, "raft", 1, KvStateMachine::new).startAll();
    assertThat(run("--", "true").err()).contains("--machine coordination");
    assertThat(CliResult.on(group, "locks", "list").err()).contains("--machine coordination");
  }

  @Test
  void listsAndRevokesLocks() throws Exception {
    group = new LocalCluster(directory, "raft", 1, CoordinationStateMachine::new).startAll();
    try (Coordination coordination = Coordination.of(group.node("n1").log());
        Lease lease = coordination.lock("job").withLease(Duration.ofMinutes(5)).acquire()) {
      coordination.election("job").join("ben");

      assertThat(CliResult.on(group, "locks", "list").out())
          .containsPattern(
              "job +held +" + lease.token() + " +process \\d+.*\njob +waiting +- +ben");
      assertThat(CliResult.on(group, "locks", "resume", "--longest-lease", "10s").out())
          .contains("The group grants locks.");
      assertThat(CliResult.on(group, "locks", "resume", "--longest-lease", "1h").code())
          .isEqualTo(2);
      assertThat(CliResult.on(group, "locks", "revoke", "job", "--token", "0").code()).isEqualTo(1);
      CliResult.on(group, "locks", "revoke", "job", "--token", "" + lease.token()).assertSucceeds();
      assertThat(CliResult.on(group, "locks", "list").out()).contains("revoked");
    }
  }

  @Test
  @Tag("full")
  void signalToTheProcessGroupIsNotRepeated() {
    startGroup("raft", 1);
    TestProcess holder =
        wrapped(
            List.of("setsid"),
            "sh",
            "-c",
            "trap 'trap - TERM; sleep 1 && echo cleaned; exit' TERM; echo holding; read -r line");
    holder.awaitLine("holding");

    TestProcess.command("bash", "-c", "kill -TERM -- -" + holder.pid()).run();
    holder.awaitExit();
    assertThat(holder.out()).contains("cleaned");
  }

  @Test
  @Tag("full")
  void commandOfAnotherUserKeepsTheLock() throws IOException {
    startGroup("raft", 1);
    List<String> limited = List.of("setpriv", "--bounding-set=-kill", "--inh-caps=-all");
    try (var probe =
        TestProcess.command("sh", "-c", String.join(" ", limited) + " setpriv --reuid=65534 true")
            .start()) {
      assumeTrue(probe.awaitExit() == 0, "this test needs root and setpriv");
    }
    TestProcess holder =
        wrapped(limited, "setpriv", "--reuid=65534", "sh", "-c", "echo holding; read -r line");
    holder.awaitLine("holding");

    holder.signal("TERM");
    holder.awaitLine("cannot stop");
    assertThat(run("--wait", "7s", "--", "true").code()).isEqualTo(75);
    holder.input("\n");
    holder.awaitExit();
    assertThat(run("--wait", "0s", "--", "true").code()).isZero();
  }

  private TestProcess wrapped(List<String> wrapper, String... command) {
    List<String> words = new ArrayList<>(wrapper);
    words.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    words.addAll(List.of("-cp", ChildClassPath.classPath(), "io.quorate.cli.Main"));
    words.addAll(List.of(arguments("--lease", "4s", "--")));
    words.addAll(List.of(command));
    return processes.startOther(TestProcess.command(words.toArray(String[]::new)).mergeOutput());
  }

  @Test
  @Tag("full")
  void survivesFaultsOfHolders() throws Exception {
    startGroup("raft", 1);
    TestProcess last = pauseHolder(killHolder(awaitWriting(contend())));
    assertThat(last.terminate().awaitExit()).isEqualTo(143);
    assertThat(run("--wait", "0s", "--", "true").code()).isZero();
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos", "s3"})
  void survivesFaultsOfHoldersAndReplicas(String backend) throws Exception {
    startGroup(backend, 3);
    TestProcess holder = awaitWriting(contend());
    String leader = processes.awaitLeader();
    processes.process(leader).kill().awaitExit();
    holder = killHolder(holder);
    processes.startAll();

    TestProcess waiter = contend();
    waiter.awaitLine("is held by");
    processes.processes().forEach(replica -> replica.signal("STOP"));
    assertThat(holder.awaitExit()).isEqualTo(76);
    processes.processes().forEach(replica -> replica.signal("CONT"));
    awaitWriting(waiter);
    assertThat(resource.rejected()).isEmpty();

    processes.process(processes.awaitLeader()).signal("STOP");
    pauseHolder(waiter);
  }

  private TestProcess killHolder(TestProcess holder) {
    TestProcess next = contend();
    ProcessHandle.of(holder.pid()).ifPresent(ProcessHandle::destroyForcibly);
    awaitWriting(next);
    assertThat(resource.rejected()).as("without a paused holder, no write is stale").isEmpty();
    return next;
  }

  /** The command of a paused holder keeps writing, and only its token shows that it is stale. */
  private TestProcess pauseHolder(TestProcess holder) {
    holder.signal("STOP");
    long stale = resource.accepted().getLast();
    TestProcess next = awaitWriting(contend());
    holder.awaitLine("rejected");
    holder.signal("CONT");
    assertThat(holder.awaitExit()).isEqualTo(76);
    int rejected = resource.rejected().size();
    awaitWriting(next);
    assertThat(resource.rejected())
        .as("only the paused holder is rejected, and its command has stopped")
        .containsOnly(stale)
        .hasSize(rejected);
    assertThat(resource.accepted().stream().distinct())
        .as("each holder has a new, higher token")
        .hasSize(holders);
    return next;
  }

  private TestProcess awaitWriting(TestProcess holder) {
    holder.awaitLine("accepted");
    int written = resource.accepted().size();
    Await.until(() -> resource.accepted().size() > written + 10, holder::output);
    return holder;
  }

  private void startGroup(String backend, int size) {
    group = new LocalCluster(directory, backend, size);
    processes = new MultiProcessCluster(group);
    processes.withLauncher(node -> processes.serve(node, "--machine", "coordination")).startAll();
  }

  private TestProcess contend() {
    holders++;
    return processes.startOther(
        QuorateJvm.current(directory)
            .arguments(arguments("--lease", "4s", "--", "sh", "-c", WRITER, "" + resource.port()))
            .mergeOutput());
  }

  private CliResult run(String... more) {
    return CliResult.run(arguments(more));
  }

  private String[] arguments(String... more) {
    return Stream.concat(
            Stream.of("lock", "job", "--config", group.config(), "--timeout", "60s"),
            Stream.of(more))
        .toArray(String[]::new);
  }
}
