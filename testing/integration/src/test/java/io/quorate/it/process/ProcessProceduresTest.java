// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.quorate.api.GroupId;
import io.quorate.core.group.GroupIdentity;
import io.quorate.node.ClientSettings;
import io.quorate.node.GroupConfig;
import io.quorate.node.QuorateClient;
import io.quorate.s3.endpoint.S3Endpoint;
import io.quorate.s3.layout.ObjectKeys;
import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.FreePorts;
import io.quorate.sim.local.TestProcess;
import io.quorate.sim.operator.Procedure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs each {@link Procedure} with real processes and the command line, one after another on the
 * same group. A client stays connected, and checks a counter after each one. The full disk needs
 * unprivileged user namespaces.
 */
@Tag("slow")
@Timeout(900)
@ResourceLock(MultiProcessCluster.CPU)
final class ProcessProceduresTest {
  private final SortedMap<String, String> members = new TreeMap<>();
  private final Map<String, TestProcess> running = new TreeMap<>();
  private final List<TestProcess> started = new ArrayList<>();
  @TempDir private Path directory;
  private Path site;
  private String backend;
  private QuorateClient client;
  private String settings = "";
  private int names;
  private int prefixes;
  private long count;

  @AfterEach
  void killAll() {
    client.close();
    started.forEach(TestProcess::kill);
    started.forEach(TestProcess::close);
  }

  @ParameterizedTest
  @CsvSource({"raft, raft", "vsr, vsr", "paxos, paxos", "s3, s3", "s3, raft", "paxos, s3"})
  void everyProcedureWorks(String first, String tested) throws IOException {
    create(first);
    if (!first.equals(tested)) {
      switchTo(tested);
    }
    for (Procedure procedure : Procedure.values()) {
      if (procedure.backends().contains(tested)) {
        assertThatCode(
                () -> {
                  follow(procedure);
                  verify();
                })
            .as("%s", procedure)
            .doesNotThrowAnyException();
      }
    }
  }

  /** The simulator has no TLS, so this procedure is not in its table. */
  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos", "s3"})
  void certificatesCanMoveToAnotherAuthority(String tested) throws IOException {
    shell(
        """
        for ca in old new; do
          openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=$ca -keyout ca.key -out $ca-ca.pem
          openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=node -keyout $ca.key -out $ca.pem \\
            -CA $ca-ca.pem -CAkey ca.key -addext subjectAltName=IP:127.0.0.1,DNS:localhost
        done
        cp old.key live.key; cp old.pem live.pem; cp old-ca.pem live-ca.pem
        """);
    settings = tlsSettings("live", "live");
    create(tested);
    replace(members.firstKey());
    switchAndBack(Procedure.otherDiskBackend(tested));

    shell("cat new-ca.pem >> live-ca.pem");
    awaitStatus("new", "old", 0);
    verify();
    shell("cp new.key live.key; cp new.pem live.pem");
    awaitStatus("new", "new", 0);
    verify();
    shell("cp new-ca.pem live-ca.pem");
    awaitStatus("old", "new", 1);

    restartInTurn(); // Only new connections use the new files.
    verify();
  }

  /** The simulated store has no address, so this procedure is not in the table either. */
  @ParameterizedTest
  @ValueSource(strings = {"s3", "raft"})
  void storeCanMoveToAnotherEndpoint(String first) throws IOException {
    var store =
        S3Endpoint.Options.DIRECTORY_BUCKETS
            .withBucket("orders")
            .withFolder(Files.createDirectory(directory.resolve("store")));
    String bucket =
        "s3 { store = bucket, bucket = orders, region = us-east-1, credentials = none, probe ="
            + " false, endpoint = \"%s\" }";
    try (S3Endpoint original = S3Endpoint.start(store)) {
      settings = bucket.formatted(original.uri());
      create(first);
      if (usesDisks()) {
        switchTo("s3");
      }
      replace(members.firstKey());
      verify();
    }

    try (S3Endpoint moved = S3Endpoint.start(store)) {
      settings = bucket.formatted(moved.uri());
      restartInTurn();
      verify();
    }
  }

  private void create(String first) throws IOException {
    backend = first;
    site = Files.createTempDirectory(directory, "site");
    while (members.size() < 3) {
      members.put("n" + ++names, FreePorts.address());
    }
    startAll();
    client = connect();
  }

  private void shell(String script) {
    TestProcess.command("sh", "-ec", "cd \"$0\"; " + script, directory.toString()).run();
  }

  private String tlsSettings(String certificate, String authority) {
    return "tls { key = \"%1$s.key\", certificate = \"%1$s.pem\", authority = \"%2$s-ca.pem\" }"
        .formatted(directory.resolve(certificate), directory.resolve(authority));
  }

  private void awaitStatus(String certificate, String authority, int expected) throws IOException {
    Path operator =
        Files.writeString(
            site.resolve("operator.conf"),
            Files.readString(file()) + "\nquorate." + tlsSettings(certificate, authority));
    Await.untilAsserted(() -> {
      CliResult result = CliResult.run("status", "--config", operator);
      assertThat(result.code()).as("%s", result).isEqualTo(expected);
    });
  }

  private void restartInTurn() throws IOException {
    for (String node : members.keySet()) {
      stop(node);
      startAll();
    }
  }

  private void follow(Procedure procedure) throws IOException {
    String first = members.firstKey();
    switch (procedure) {
      case RESTART -> {
        stopAll();
        startAll();
      }
      // UpgradeTest repeats this with the jars of the latest release.
      case ROLLING_UPGRADE -> restartInTurn();
      case TRANSFER_LEADERSHIP -> run("admin", "transfer");
      case FULL_DISK -> freeFullDisk(first);
      case ADD_MEMBER -> add();
      case ADD_LEARNER -> remove(add("--learner"));
      case REMOVE_MEMBER -> remove(first);
      case REPLACE_MACHINE -> replace(first);
      case MOVE_MEMBER -> {
        stop(first);
        members.put(first, FreePorts.address());
        start(first, "--join", members.get(first));
        announce(first);
      }
      case MOVE_GROUP -> {
        stopAll();
        startAtNewAddresses("--moved");
        members.keySet().forEach(this::announce);
      }
      case MOVE_GROUP_BACK -> moveAndBack();
      case COPY_GROUP -> copyGroup();
      case RESTORE_COPIES -> restoreCopies(true);
      case RESTORE_COPIES_WITHOUT_MEMBERS_FILES -> restoreCopies(false);
      case LOST_DISK -> recoverLostDisk(first);
      case LOST_DISK_OF_TWO -> {
        remove(members.lastKey());
        verify();
        moveAside(members.lastKey());
        forceAndGrow(first);
      }
      case OLD_MAJORITY_REPLACED -> recoverFromOldMajority(first, /* keepCopies= */ false);
      case OLD_MAJORITY_KEPT -> recoverFromOldMajority(first, /* keepCopies= */ true);
      case SECOND_GROUP -> mountOriginalDisks();
      case LOST_MAJORITY -> forceAndGrow(first);
      case READMIT -> readmit(first);
      case RESTORE_BACKUP -> restoreBackup();
      case REBUILD_LOG -> rebuildLog();
      case SWITCH_TO_DISKS -> switchAndBack(Procedure.otherDiskBackend(backend));
      case SWITCH_TO_S3 -> switchAndBack("s3");
      case DESTROY -> destroy(first);
    }
  }

  private void verify() throws IOException {
    startAll();
    awaitHealthy();
    assertThat(KvTestUtils.increment(client.log())).isEqualTo(++count);
    awaitHealthy();
  }

  private void awaitHealthy() {
    Await.untilAsserted(() -> run("status"));
  }

  /** Runs a replica on a small file system in its own mount namespace, and fills that. */
  private void freeFullDisk(String node) throws IOException {
    stop(node);
    Path saved = moveAside(node);
    Files.createDirectory(data(node));
    String mount =
        "mount -t tmpfs -o size=160m none \"$1\" && cp -r \"$0\"/. \"$1\" && shift && exec \"$@\"";
    TestProcess process =
        track(
            node,
            QuorateJvm.serve(file(), node)
                .wrapper(
                    "unshare", "-rm", "sh", "-c", mount, saved.toString(), data(node).toString()));
    process.awaitLine(QuorateJvm.READY);
    Path filler = Path.of("/proc/" + process.pid() + "/root" + data(node), "filler");
    TestProcess.command("sh", "-c", "cat /dev/zero > \"$0\"; true", filler.toString()).run();
    Await.untilAsserted(() -> {
      assertThat(KvTestUtils.increment(client.log())).isEqualTo(++count);
      // An S3 replica writes little else to its disk.
      CliResult.run("admin", "snapshot", "--node", node, "--config", file());
      assertThat(CliResult.run("status", "--config", file()).out()).contains("full");
    });
    Files.delete(filler);
    verify();
    recoverLostDisk(node); // The file system ends with the process.
  }

  private String join() {
    String node = "n" + ++names;
    members.put(node, FreePorts.address());
    start(node, "--join", members.get(node));
    return node;
  }

  private String add(String... options) {
    String node = join();
    if (usesDisks()) {
      run("admin", "add", node + "=" + members.get(node), options);
    }
    running.get(node).awaitLine(QuorateJvm.READY);
    return node;
  }

  private void remove(String node) {
    members.remove(node);
    if (usesDisks()) {
      run("admin", "remove", node);
      running.remove(node).awaitSuccess();
    } else {
      stop(node);
    }
  }

  private void replace(String old) {
    if (!usesDisks()) {
      add();
      remove(old);
      return;
    }
    String node = join();
    run("admin", "replace", old, node + "=" + members.get(node));
    members.remove(old);
    running.remove(old).awaitSuccess();
  }

  private void announce(String node) {
    if (usesDisks()) {
      run("admin", "move", node, members.get(node));
    }
  }

  private void startAtNewAddresses(String declaration) throws IOException {
    members.replaceAll((node, old) -> FreePorts.address());
    declareAndStart(declaration);
  }

  private void declareAndStart(String declaration) throws IOException {
    writeFile();
    if (usesDisks()) {
      members.keySet().forEach(node -> run("recover", declaration, "--node", node));
    }
    startAll();
    restartClient();
  }

  private void moveAndBack() throws IOException {
    Map<String, String> before = Map.copyOf(members);
    stopAll();
    startAtNewAddresses("--moved");
    stopAll();
    members.putAll(before);
    declareAndStart("--moved");
  }

  private void copyGroup() throws IOException {
    Path copy = takeCopies(/* withMembersFiles= */ true);
    List<TestProcess> originals = List.copyOf(running.values());
    long copied = count;
    try (QuorateClient original = connect()) {
      running.clear();
      site = copy;
      startAtNewAddresses("--copy");
      verify();
      assertThat(groupId(client)).isNotEqualTo(groupId(original));
      members.keySet().forEach(this::announce);
      assertThat(KvTestUtils.increment(original.log())).isEqualTo(copied + 1);
      assertThat(MultiProcessCluster.reports(original).values())
          .hasSize(3)
          .allMatch(report -> report.stopReason().isEmpty());
    }
    originals.forEach(TestProcess::kill);
  }

  private static GroupIdentity groupId(QuorateClient group) {
    return MultiProcessCluster.reports(group).values().iterator().next().identity();
  }

  private void restoreCopies(boolean withMembersFiles) throws IOException {
    Path copy = takeCopies(withMembersFiles);
    KvTestUtils.increment(client.log());
    if (!withMembersFiles) {
      settings = "group-id = \"" + groupId(client) + '"';
    }
    stopAll();
    site = copy;
    startAll();
    settings = "";
    restartClient();
  }

  private Path takeCopies(boolean withMembersFiles) throws IOException {
    stopAll();
    Path copy = Files.createTempDirectory(directory, "site");
    for (String node : members.keySet()) {
      Path target = copy.resolve(site.relativize(data(node)));
      Directories.copy(data(node), target);
      if (!withMembersFiles) {
        Files.delete(target.resolve("members"));
      }
    }
    startAll();
    return copy;
  }

  private void recoverLostDisk(String node) throws IOException {
    moveAside(node);
    if (usesDisks()) {
      run("recover", "--lost-disk", "--node", node);
    }
    startAll();
  }

  private void recoverFromOldMajority(String intact, boolean keepCopies) throws IOException {
    Path original = site;
    Path copy = takeCopies(true);
    KvTestUtils.increment(client.log());
    restartWithout(intact, copy);
    if (!keepCopies) {
      restartWithout(intact, original);
      count++;
    }
    recoverLostDisk(intact);
    restartClient();
  }

  private void restartWithout(String absent, Path directories) throws IOException {
    stopAll();
    site = directories;
    writeFile();
    members.keySet().stream().filter(node -> !node.equals(absent)).forEach(this::start);
    running.values().forEach(process -> process.awaitLine(QuorateJvm.READY));
  }

  private void mountOriginalDisks() throws IOException {
    Map<String, Path> originals = new TreeMap<>();
    for (String node : members.headMap(members.lastKey()).keySet()) {
      originals.put(node, moveAside(node));
    }
    startAndAwait(List.copyOf(originals.keySet()), "waiting for the group id");
    for (String node : originals.keySet()) {
      moveAside(node);
      Files.move(originals.get(node), data(node));
    }
    startAll();
  }

  private void startAndAwait(List<String> nodes, String output) {
    nodes.forEach(this::start);
    Await.untilAsserted(
        () -> assertThat(nodes).allMatch(node -> running.get(node).output().contains(output)));
  }

  private void force(String survivor) {
    stopAll();
    run("recover", "--force-members", survivor, "--yes");
    start(survivor).awaitLine(QuorateJvm.READY);
  }

  private void forceAndGrow(String survivor) {
    force(survivor);
    members.keySet().retainAll(List.of(survivor));
    add("--force");
    add();
  }

  private void readmit(String survivor) throws IOException {
    List<String> others = members.keySet().stream().filter(node -> !node.equals(survivor)).toList();
    force(survivor);
    startAndAwait(others, "excluded");
    stopAll();
    for (String node : others) {
      run("recover", "--readmit", "--node", node, "--yes");
      start(node);
    }
    running.values().forEach(process -> process.awaitLine(QuorateJvm.READY));
    recoverLostDisk(survivor);
    restartClient();
  }

  private void restoreBackup() throws IOException {
    String backup = directory.resolve("backup").toString();
    run("admin", "backup", "--to", backup);
    stopAll();
    site = Files.createTempDirectory(directory, "site");
    prefixes++;
    writeFile();
    run("admin", "restore", backup);
    startAll();
  }

  private void rebuildLog() throws IOException {
    stopAll();
    String root = new ObjectKeys("p" + prefixes, GroupId.of("orders")).root();
    Files.delete(directory.resolve("bucket/objects/" + root + ".object"));
    run("admin", "rebuild", "--to-prefix", "p" + ++prefixes, "--yes");
    site = Files.createTempDirectory(directory, "site");
  }

  private void switchAndBack(String other) throws IOException {
    for (String target : List.of(other, backend)) {
      switchTo(target);
    }
  }

  private void switchTo(String target) throws IOException {
    prefixes++;
    writeFile();
    run("admin", "switch-backend", "--to", target, "--yes");
    backend = target;
    verify();
  }

  private void destroy(String absent) throws IOException {
    running.remove(absent).kill();
    assertThat(attempt("admin", "destroy", "--yes").err()).contains(absent + " did not confirm");
    running
        .values()
        .forEach(process -> assertThat(process.awaitSuccess()).contains("has deleted its files"));
    running.clear();
    assertThat(attempt("admin", "destroy", "--node", absent, "--yes").out())
        .contains("are deleted");
    count = 0;
    startAll();
    restartClient();
  }

  private Path moveAside(String node) throws IOException {
    if (running.containsKey(node)) {
      running.remove(node).kill();
    }
    return Files.move(data(node), Files.createTempDirectory(directory, "aside").resolve(node));
  }

  private void startAll() throws IOException {
    writeFile();
    members.keySet().stream().filter(node -> !running.containsKey(node)).forEach(this::start);
    running.values().forEach(process -> process.awaitLine(QuorateJvm.READY));
  }

  private TestProcess start(String node, String... options) {
    return track(node, QuorateJvm.serve(file(), node, options));
  }

  private TestProcess track(String node, TestProcess.Builder builder) {
    started.add(builder.start());
    running.put(node, started.getLast());
    return started.getLast();
  }

  private void stopAll() {
    List.copyOf(running.keySet()).forEach(this::stop);
  }

  private void stop(String node) {
    running.remove(node).terminate().awaitSuccess();
  }

  private void restartClient() {
    client.close();
    client = connect();
  }

  private QuorateClient connect() {
    return QuorateClient.connect(
        GroupConfig.load(file(), Map.of()), ClientSettings.DEFAULT.withTimeout(Await.TIMEOUT));
  }

  private void run(Object... arguments) {
    attempt(arguments).assertSucceeds();
  }

  private CliResult attempt(Object... arguments) {
    return CliResult.run(arguments, "--config", file());
  }

  private void writeFile() throws IOException {
    StringBuilder text = new StringBuilder("quorate {\n");
    members.forEach(
        (node, address) -> text.append("members.%s = \"%s\"\n".formatted(node, address)));
    text.append("group = orders, backend = %s, data-dir = \"%s\"\n".formatted(backend, site));
    text.append(
        "s3 { store = folder, folder = \"%s\", prefix = p%d }}"
            .formatted(directory.resolve("bucket"), prefixes));
    text.append("\nquorate { ").append(settings).append(" }");
    // A process may be reading the file.
    Files.move(
        Files.writeString(site.resolve("draft"), text), file(), StandardCopyOption.ATOMIC_MOVE);
  }

  private Path file() {
    return site.resolve("quorate.conf");
  }

  private Path data(String node) {
    return site.resolve("orders").resolve(node);
  }

  private boolean usesDisks() {
    return !backend.equals("s3");
  }
}
