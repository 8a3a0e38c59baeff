// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.quorate.api.GroupId;
import io.quorate.core.group.GroupIdentity;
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
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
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
  @TempDir private Path directory;
  @AutoClose private MultiProcessCluster group;
  private SortedMap<String, String> members;
  private Path site;
  private String backend;
  private int names = 3;
  private int prefixes;
  private long count;

  @ParameterizedTest
  @CsvSource({"raft, raft", "vsr, vsr", "paxos, paxos", "s3, s3", "s3, raft", "paxos, s3"})
  void everyProcedureWorks(String first, String tested) throws IOException {
    create(first, "");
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
    create(tested, tlsSettings("live", "live"));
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
      create(first, bucket.formatted(original.uri()));
      if (usesDisks()) {
        switchTo("s3");
      }
      replace(members.firstKey());
      verify();
    }

    try (S3Endpoint moved = S3Endpoint.start(store)) {
      group.layout().set("s3.endpoint", moved.uri());
      restartInTurn();
      verify();
    }
  }

  private void create(String first, String settings) throws IOException {
    backend = first;
    group = MultiProcessCluster.of(directory, first, 3, "s3 { store = folder, prefix = p0 }");
    group.layout().set("s3.folder", directory.resolve("bucket")).configure(settings);
    members = group.addresses();
    useSite(newSite());
    group.startAll().client();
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
            Files.readString(group.layout().configFile())
                + "\nquorate."
                + tlsSettings(certificate, authority));
    Await.untilAsserted(() -> {
      CliResult result = CliResult.run("status", "--config", operator);
      assertThat(result.code()).as("%s", result).isEqualTo(expected);
    });
  }

  private void restartInTurn() {
    for (String node : members.keySet()) {
      group.stop(node);
      startAll();
    }
  }

  private void follow(Procedure procedure) throws IOException {
    String first = members.firstKey();
    switch (procedure) {
      case RESTART -> {
        group.stopAll();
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
        group.stop(first);
        group.join(first);
        announce(first);
      }
      case MOVE_GROUP -> {
        group.stopAll();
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

  private void verify() {
    startAll();
    group.awaitStatus(status -> {});
    assertThat(KvTestUtils.increment(group.client().log())).isEqualTo(++count);
    group.awaitStatus(status -> {});
  }

  /** Runs a replica on a small file system in its own mount namespace, and fills that. */
  private void freeFullDisk(String node) throws IOException {
    group.stop(node);
    Path saved = moveAside(node);
    Files.createDirectory(data(node));
    String mount =
        "mount -t tmpfs -o size=160m none \"$1\" && cp -r \"$0\"/. \"$1\" && shift && exec \"$@\"";
    TestProcess process =
        group.start(
            node,
            group
                .serve(node)
                .wrapper(
                    "unshare", "-rm", "sh", "-c", mount, saved.toString(), data(node).toString()));
    process.awaitLine(QuorateJvm.READY);
    Path filler = Path.of("/proc/" + process.pid() + "/root" + data(node), "filler");
    TestProcess.command("sh", "-c", "cat /dev/zero > \"$0\"; true", filler.toString()).run();
    Await.untilAsserted(() -> {
      assertThat(KvTestUtils.increment(group.client().log())).isEqualTo(++count);
      // An S3 replica writes little else to its disk.
      group.run("admin", "snapshot", "--node", node);
      assertThat(group.run("status").out()).contains("full");
    });
    Files.delete(filler);
    verify();
    recoverLostDisk(node); // The file system ends with the process.
  }

  private String join() {
    String node = "n" + ++names;
    group.join(node);
    return node;
  }

  private String add(String... options) {
    String node = join();
    if (usesDisks()) {
      run("admin", "add", node + "=" + members.get(node), options);
    }
    group.process(node).awaitLine(QuorateJvm.READY);
    return node;
  }

  private void remove(String node) {
    members.remove(node);
    if (usesDisks()) {
      run("admin", "remove", node);
      group.detach(node).awaitSuccess();
    } else {
      group.stop(node);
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
    group.detach(old).awaitSuccess();
  }

  private void announce(String node) {
    if (usesDisks()) {
      run("admin", "move", node, members.get(node));
    }
  }

  private void startAtNewAddresses(String declaration) {
    members.replaceAll((node, old) -> FreePorts.address());
    declareAndStart(declaration);
  }

  private void declareAndStart(String declaration) {
    group.writeMembers();
    if (usesDisks()) {
      members.keySet().forEach(node -> run("recover", declaration, "--node", node));
    }
    startAll();
    reconnect();
  }

  private void moveAndBack() {
    Map<String, String> before = Map.copyOf(members);
    group.stopAll();
    startAtNewAddresses("--moved");
    group.stopAll();
    members.putAll(before);
    declareAndStart("--moved");
  }

  private void copyGroup() throws IOException {
    Path copy = takeCopies(/* withMembersFiles= */ true);
    List<TestProcess> originals = members.keySet().stream().map(group::detach).toList();
    long copied = count;
    try (QuorateClient original = group.layout().connect()) {
      useSite(copy);
      startAtNewAddresses("--copy");
      verify();
      assertThat(groupId(group.client())).isNotEqualTo(groupId(original));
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
    KvTestUtils.increment(group.client().log());
    if (!withMembersFiles) {
      group.layout().set("group-id", groupId(group.client()));
    }
    group.stopAll();
    useSite(copy);
    startAll();
    group.layout().configure("group-id = null");
    reconnect();
  }

  private Path takeCopies(boolean withMembersFiles) throws IOException {
    group.stopAll();
    Path copy = newSite();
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
    KvTestUtils.increment(group.client().log());
    restartWithout(intact, copy);
    if (!keepCopies) {
      restartWithout(intact, original);
      count++;
    }
    recoverLostDisk(intact);
    reconnect();
  }

  private void restartWithout(String absent, Path directories) {
    group.stopAll();
    useSite(directories);
    group.writeMembers();
    startTogether(othersThan(absent));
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
    nodes.forEach(group::start);
    Await.untilAsserted(
        () -> assertThat(nodes).allMatch(node -> group.process(node).output().contains(output)));
  }

  private void force(String survivor) {
    group.stopAll();
    run("recover", "--force-members", survivor, "--yes");
    group.start(survivor).awaitLine(QuorateJvm.READY);
  }

  private void forceAndGrow(String survivor) {
    force(survivor);
    members.keySet().retainAll(List.of(survivor));
    add("--force");
    add();
  }

  private void readmit(String survivor) throws IOException {
    List<String> others = othersThan(survivor);
    force(survivor);
    startAndAwait(others, "excluded");
    group.stopAll();
    others.forEach(node -> run("recover", "--readmit", "--node", node, "--yes"));
    startTogether(others);
    recoverLostDisk(survivor);
    reconnect();
  }

  private void restoreBackup() throws IOException {
    String backup = directory.resolve("backup").toString();
    run("admin", "backup", "--to", backup);
    group.stopAll();
    useSite(newSite());
    useNextPrefix();
    run("admin", "restore", backup);
    startAll();
  }

  private void rebuildLog() throws IOException {
    group.stopAll();
    String root = new ObjectKeys("p" + prefixes, GroupId.of("orders")).root();
    Files.delete(directory.resolve("bucket/objects/" + root + ".object"));
    run("admin", "rebuild", "--to-prefix", "p" + (prefixes + 1), "--yes");
    useNextPrefix();
    useSite(newSite());
  }

  private void switchAndBack(String other) {
    for (String target : List.of(other, backend)) {
      switchTo(target);
    }
  }

  private void switchTo(String target) {
    useNextPrefix();
    run("admin", "switch-backend", "--to", target, "--yes");
    backend = target;
    group.layout().set("backend", target);
    verify();
  }

  private void destroy(String absent) {
    group.detach(absent).close();
    assertThat(group.run("admin", "destroy", "--yes").err()).contains(absent + " did not confirm");
    othersThan(absent)
        .forEach(node ->
            assertThat(group.detach(node).awaitSuccess()).contains("has deleted its files"));
    assertThat(group.run("admin", "destroy", "--node", absent, "--yes").out())
        .contains("are deleted");
    count = 0;
    startAll();
    reconnect();
  }

  private Path moveAside(String node) throws IOException {
    if (group.isRunning(node)) {
      group.detach(node).close();
    }
    return Files.move(data(node), Files.createTempDirectory(directory, "aside").resolve(node));
  }

  private void startAll() {
    assertThat(group.processes())
        .as("replicas that were not stopped")
        .allMatch(TestProcess::isAlive, "run");
    group.writeMembers();
    group.startAll();
    members.keySet().forEach(node -> group.process(node).awaitLine(QuorateJvm.READY));
  }

  private void startTogether(List<String> nodes) {
    nodes.stream().map(group::start).toList().forEach(each -> each.awaitLine(QuorateJvm.READY));
  }

  private List<String> othersThan(String node) {
    return members.keySet().stream().filter(other -> !other.equals(node)).toList();
  }

  private void reconnect() {
    group.closeClient();
    group.client();
  }

  private Path newSite() throws IOException {
    return Files.createTempDirectory(directory, "site");
  }

  private void useSite(Path dataDirectories) {
    site = dataDirectories;
    group.layout().set("data-dir", site);
  }

  private void useNextPrefix() {
    group.layout().set("s3.prefix", "p" + ++prefixes);
    group.writeMembers();
  }

  private void run(Object... arguments) {
    group.run(arguments).assertSucceeds();
  }

  private Path data(String node) {
    return site.resolve("orders").resolve(node);
  }

  private boolean usesDisks() {
    return !backend.equals("s3");
  }
}
