// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.group.GroupIdentity;
import io.quorate.node.BackendSwitchOptions;
import io.quorate.node.Backups;
import io.quorate.node.ClientSettings;
import io.quorate.node.GroupConfig;
import io.quorate.node.LastSurvivor;
import io.quorate.node.QuorateClient;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import io.quorate.node.QuorateStorage;
import io.quorate.node.backup.BackupManifest;
import io.quorate.node.backup.BackupProgress;
import io.quorate.node.config.Endpoint;
import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.EchoStateMachine;
import io.quorate.sim.contract.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * A group named {@code orders} whose replicas n1, n2 and so on run in this JVM, with real sockets
 * and disks. Its timeouts are raised, so that the pauses of a busy machine cause no election.
 *
 * <p>Its directory holds {@code quorate.conf}, the replicas' {@code data} and, with the S3 backend,
 * the {@code bucket}. Each start reads the configuration file again. A test may close a replica
 * itself, but the cluster counts it as running until {@link #stop} or {@link #kill} is called.
 *
 * <p>A backend such as {@code "s3 -> raft"} selects a switched group: the first {@link #startAll}
 * creates it on S3, switches it to Raft, and updates the configuration file.
 */
public final class LocalCluster implements AutoCloseable {
  /** S3 is absent, because its default timeouts are already this long. */
  private static final Map<String, String> STABLE_LEADER =
      Map.of(
          "raft", "raft { election-timeout = 1 s .. 2 s, disk-stall-timeout = 30 s }",
          "paxos", "paxos { election-timeout = 1 s .. 2 s, disk-stall-timeout = 30 s }",
          "vsr", "vsr { view-change-timeout = 2 s, disk-stall-timeout = 30 s }");

  private final Path directory;
  private final String backend;
  private final List<String> initialMembers;
  private final Map<String, QuorateNode> running = new ConcurrentSkipListMap<>();
  private Function<QuorateConfig, QuorateNode> starter;
  private boolean switchPending;

  /** Configures a group of {@link EchoStateMachine} replicas, without starting any. */
  public LocalCluster(Path directory, String backend, int size) {
    this(directory, backend, size, EchoStateMachine::new);
  }

  /** Configures a group without starting any replica. Each start gets a new state machine. */
  public LocalCluster(Path directory, String backend, int size, Supplier<StateMachine> machines) {
    this.directory = directory;
    List<String> backends = List.of(backend.split(" -> ", 2));
    this.backend = backends.getLast();
    switchPending = backends.size() > 1;
    initialMembers = IntStream.rangeClosed(1, size).mapToObj(i -> "n" + i).toList();
    starter = config -> QuorateNode.start(config, machines.get());
    configure("group = orders, backend = " + backends.getFirst());
    set("data-dir", directory.resolve("data"));
    initialMembers.forEach(name -> set("members." + name, FreePorts.address()));
    if (size > 1) { // A single replica has no rival, and would only start later.
      backends.stream()
          .filter(STABLE_LEADER::containsKey)
          .map(STABLE_LEADER::get)
          .forEach(this::configure);
    }
    if (backends.contains("s3")) {
      set("s3.store", "folder");
      set("s3.folder", directory.resolve("bucket"));
    }
  }

  /** Appends HOCON settings of the {@code quorate} section, which override earlier ones. */
  public LocalCluster configure(String settings) {
    try {
      Files.createDirectories(directory);
      Files.writeString(
          configFile(),
          "quorate {\n" + settings + "\n}\n",
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND);
      return this;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Appends one setting, with its value in quotes. */
  public LocalCluster set(String key, Object value) {
    return configure(key + " = \"" + value + '"');
  }

  /**
   * Restores the product's short timeouts, for tests that tolerate an election at any time. This
   * saves a second in the first election, and two to four in a failover.
   */
  public LocalCluster withDefaultTimeouts() {
    try {
      List<String> lines = new ArrayList<>(Files.readAllLines(configFile()));
      lines.removeAll(STABLE_LEADER.values());
      Files.write(configFile(), lines);
      return this;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Keeps the S3 log in the bucket {@code orders} of a local server, instead of a directory. */
  public LocalCluster withBucket(String endpoint) {
    return configure("s3 { store = bucket, bucket = orders, credentials = none }")
        .set("s3.endpoint", endpoint);
  }

  /** Sets the function that starts a replica, for tests that need listeners or effect handlers. */
  public LocalCluster withStarter(Function<QuorateConfig, QuorateNode> starter) {
    this.starter = starter;
    return this;
  }

  public Path configFile() {
    return directory.resolve("quorate.conf");
  }

  /** Returns the path of the configuration file as a command-line argument. */
  public String config() {
    return configFile().toString();
  }

  public QuorateConfig config(String name) {
    return config(name, Map.of());
  }

  /** Returns the configuration of a replica, with settings that apply only to this replica. */
  public QuorateConfig config(String name, Map<String, String> overrides) {
    return QuorateConfig.load(configFile(), NodeId.of(name), overrides);
  }

  /** Returns the names of the initial members. */
  public List<String> initialMembers() {
    return initialMembers;
  }

  /** Returns the configured address of a member. */
  public String address(String name) {
    return String.valueOf(config(name).members().get(NodeId.of(name)));
  }

  /** Returns the data directory of a replica. */
  public Path data(String name) {
    return directory.resolve("data/orders").resolve(name);
  }

  /** Sets a {@code group-id} and runs {@code init}, so that a majority can create the group. */
  public LocalCluster initialize() {
    set("group-id", GroupIdentity.of(ThreadLocalRandom.current().nextLong()));
    initialMembers.forEach(name -> QuorateStorage.initialize(config(name)));
    return this;
  }

  /** Starts the initial members without waiting for a leader. Kills them all if one fails. */
  public LocalCluster startAll() {
    try {
      initialMembers.forEach(this::start);
      if (switchPending) {
        switchPending = false;
        switchBackend(BackendSwitchOptions.to(backend, configFile()));
        awaitBackend(backend);
        set("backend", backend);
      }
      return this;
    } catch (RuntimeException | AssertionError e) {
      close();
      throw e;
    }
  }

  /** Switches the backend. Retries, because the checks fail until all replicas have a leader. */
  public void switchBackend(BackendSwitchOptions options) {
    try (QuorateClient client = connect()) {
      Await.untilAsserted(
          () -> assertThatCode(() -> client.switchBackend(options)).doesNotThrowAnyException());
    }
  }

  /** Waits until each running replica meets a condition. */
  public void awaitEach(Predicate<QuorateNode> condition) {
    for (QuorateNode node : nodes()) {
      Await.until(() -> condition.test(node), () -> node.status().toString());
    }
  }

  /** Waits until all running replicas are ready at the same time. */
  public void awaitReady() {
    Await.until(
        () -> nodes().stream().allMatch(QuorateNode::isReady),
        () -> "not all replicas are ready: " + nodes().stream().map(QuorateNode::status).toList());
  }

  /** Waits until each running replica is ready on a backend. */
  public void awaitBackend(String backend) {
    awaitEach(node -> node.status().backend().equals(backend) && node.isReady());
  }

  /** Waits until the leader has found all addresses in the bucket, which a switch from S3 needs. */
  public void awaitRegistration() {
    try (QuorateClient client = connect()) {
      Await.untilAsserted(() ->
          assertThat(Await.value(client.group(NodeId.of(awaitLeader()))).configuration().members())
              .hasSameSizeAs(nodes())
              .noneMatch(member -> member.address().isEmpty()));
    }
  }

  /** Transfers leadership until a replica leads. */
  public void makeLeader(String name) {
    Await.until(
        name + " leads",
        () -> {
          String leader = awaitLeader();
          if (!leader.equals(name)) {
            // The transfer is refused until the target has caught up, and an election can abort it.
            Await.value(
                node(leader)
                    .transferLeadership(Optional.of(NodeId.of(name)))
                    .handle((done, failure) -> true));
          }
          return leader.equals(name);
        });
  }

  /** Makes a stopped replica the only member, as {@code recover --force-members} does. */
  public void forceRecovery(String name) {
    try (LastSurvivor survivor = LastSurvivor.open(config(name))) {
      survivor.goOnAlone();
    }
  }

  /** Backs up the running group. */
  public BackupManifest backUp(String to) throws IOException {
    try (QuorateClient client = connect()) {
      return Backups.configured(configFile(), Map.of()).take(client, to, BackupProgress.NONE);
    }
  }

  /** Restores all members from a backup, without starting any. */
  public void restore(String from) throws IOException {
    Backups.configured(configFile(), Map.of())
        .planRestore(from, configFile(), Map.of(), Optional.empty(), OptionalLong.empty())
        .carryOut(BackupProgress.NONE);
  }

  public QuorateNode start(String name) {
    return start(config(name));
  }

  public QuorateNode start(QuorateConfig config) {
    return track(starter.apply(config));
  }

  public QuorateNode start(String name, StateMachine machine) {
    return track(QuorateNode.start(config(name), machine));
  }

  private QuorateNode track(QuorateNode node) {
    running.put(node.config().node().value(), node);
    return node;
  }

  /** Starts a replica that waits to be added to the group, and returns its address. */
  public String join(String name) {
    String address = FreePorts.address();
    start(
        QuorateConfig.joining(
            configFile(), NodeId.of(name), Optional.of(Endpoint.parse(address)), Map.of()));
    return address;
  }

  public QuorateNode node(String name) {
    return Objects.requireNonNull(running.get(name), name + " is not running");
  }

  /** Returns the running replicas, sorted by name. */
  public List<QuorateNode> nodes() {
    return List.copyOf(running.values());
  }

  /** Returns the sorted names of the running replicas. */
  public List<String> names() {
    return List.copyOf(running.keySet());
  }

  /** Waits until a running replica is the leader, and returns its name. */
  public String awaitLeader() {
    List<String> leaders = new ArrayList<>();
    Await.until(
        () ->
            leaders.addAll(
                names().stream()
                    .filter(name -> node(name).status().role() == Role.LEADER)
                    .toList()),
        () -> "no leader was elected: " + nodes().stream().map(QuorateNode::status).toList());
    return leaders.getFirst();
  }

  /** Returns a remote client with a long timeout. The caller must close it. */
  public QuorateClient connect() {
    return QuorateClient.connect(
        GroupConfig.load(configFile(), Map.of()),
        ClientSettings.DEFAULT.withTimeout(Await.TIMEOUT));
  }

  /** Stops tracking a running replica and returns it. The caller must close it. */
  public QuorateNode detach(String name) {
    return Objects.requireNonNull(running.remove(name), name + " is not running");
  }

  /** Shuts a replica down gracefully. */
  public void stop(String name) {
    detach(name).close();
  }

  /** Simulates a crash of a replica, if it is running. */
  public void kill(String name) {
    QuorateNode node = running.get(name);
    if (node != null) {
      node.abort();
      running.remove(name, node);
    }
  }

  /** Simulates a lost disk: kills a replica if it is running, and moves its data directory away. */
  public void wipe(String name) {
    kill(name);
    try {
      Files.move(data(name), Files.createTempDirectory(directory, "wiped-").resolve(name));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Kills all running replicas. They can be started again. */
  public void killAll() {
    names().forEach(this::kill);
  }

  @Override
  public void close() {
    killAll();
  }
}
