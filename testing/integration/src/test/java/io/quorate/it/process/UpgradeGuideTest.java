// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.ReadConsistency;
import io.quorate.api.error.ReadRefused;
import io.quorate.api.typed.TypedLog;
import io.quorate.api.typed.TypedReceipt;
import io.quorate.api.typed.TypedSession;
import io.quorate.core.port.ReplicaReport;
import io.quorate.it.process.AccountsV2.Balance;
import io.quorate.it.process.AccountsV2.Close;
import io.quorate.it.process.AccountsV2.Pay;
import io.quorate.node.GroupConfig;
import io.quorate.node.QuorateClient;
import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.FreePorts;
import io.quorate.sim.local.TestProcess;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Follows {@code docs/using/changing-your-state-machine.md} on three {@code serve} processes while
 * a client writes.
 */
@ResourceLock(MultiProcessCluster.CPU)
class UpgradeGuideTest {
  private static final Path ROOT = Path.of(System.getProperty("quorate.root"));
  private static final List<String> NODES = List.of("n1", "n2", "n3");
  private static final long CENTS = 100;

  private final Map<String, Integer> ports = new TreeMap<>();
  private final Map<String, TestProcess> processes = new TreeMap<>();

  @TempDir private Path tempDir;

  @AfterEach
  void stopReplicas() {
    processes.values().forEach(TestProcess::close);
  }

  @Test
  void theGuideQuotesTheTestedCode() throws IOException {
    String source =
        Files.readString(
            ROOT.resolve(
                "testing/integration/src/test/java/io/quorate/it/process/AccountsV2.java"));
    List<String> snippets =
        Pattern.compile("```java\n(.*?)```", Pattern.DOTALL)
            .matcher(Files.readString(ROOT.resolve("docs/using/changing-your-state-machine.md")))
            .results()
            .map(snippet -> snippet.group(1))
            .toList();
    assertThat(snippets).hasSize(4);
    for (String snippet : snippets) {
      assertThat(source).contains(snippet.replaceAll("(?m)^(?=.)", "  "));
    }
  }

  @Test
  @Tag("full")
  @Timeout(900) // The test restarts seven JVMs in turn, which is slow on a busy machine.
  void paymentsSucceedDuringRollbackAndUpgrade() throws IOException {
    List<Integer> free = FreePorts.nextPorts(NODES.size());
    NODES.forEach(node -> ports.put(node, free.get(NODES.indexOf(node))));
    Path config = writeConfig("quorate.conf", NODES);
    NODES.forEach(node -> start(node, AccountsV1.class));
    processes.values().forEach(process -> process.awaitLine(QuorateJvm.READY));

    try (QuorateClient client = QuorateClient.connect(GroupConfig.load(config, Map.of()));
        Payments payments = new Payments(accounts(client).openSession().join())) {
      TypedSession<AccountsV2.Command, Balance> session = accounts(client).openSession().join();
      session.submit(new Pay("cat", "bob", 7)).join();

      // An upgraded replica becomes leader and takes a snapshot. The old replicas must still be
      // able to follow it.
      deploy(client, payments, "n1", AccountsV2.class);
      runAdminCommand("transfer", "--to", "n1");
      payments.awaitMore();
      assertThatThrownBy(() -> session.submit(new Close("cat")).join())
          .hasCauseInstanceOf(ReadRefused.class)
          .hasMessageContaining(
              "the command requires state machine version 2, but version 1 is active");
      runAdminCommand("snapshot", "--node", "n1");
      deploy(client, payments, "n1", AccountsV1.class);

      deploy(client, payments, "n1", AccountsV2.class);
      deploy(client, payments, "n2", AccountsV2.class);
      long lastOfVersion1 = payments.awaitMore();
      Await.untilAsserted(() -> assertThat(activeVersions(client)).containsExactly(1L, 1L, 1L));
      deploy(client, payments, "n3", AccountsV2.class);
      Await.until(() -> activeVersions(client).equals(List.of(2L, 2L, 2L)), this::output);

      TypedReceipt<Balance> closed = session.submit(new Close("cat")).join();
      assertThat(closed.result()).isEqualTo(new Balance(-7, 0));
      payments.awaitMore();

      // n1 restores a snapshot in the new format. n2 replays the commands of both versions.
      runAdminCommand("snapshot", "--node", "n1");
      deploy(client, payments, "n1", AccountsV2.class);
      deploy(client, payments, "n2", AccountsV2.class);

      List<TypedReceipt<Balance>> receipts = payments.finish();
      long fees = assertFeesStartBetween(receipts, lastOfVersion1, closed.index());
      long paid = CENTS * receipts.size();
      for (String node : NODES) {
        assertThat(read(node, receipts.getLast().index(), "ann", "bob", "cat"))
            .as(node)
            .containsExactly(
                new Balance(-paid - fees, fees), new Balance(paid + 7, 0), new Balance(0, 0));
      }
      Await.untilAsserted(() ->
          assertThat(MultiProcessCluster.reports(client).values())
              .hasSize(NODES.size())
              .allSatisfy(report -> assertThat(report.health()).isEqualTo("ok")));
    }
  }

  /** Checks the result of every payment, and returns the sum of the fees. */
  private static long assertFeesStartBetween(
      List<TypedReceipt<Balance>> receipts, long lastFreeIndex, long activeIndex) {
    long paid = 0;
    long fees = 0;
    for (TypedReceipt<Balance> receipt : receipts) {
      boolean activated = receipt.index() > lastFreeIndex && receipt.result().feesPaid() > 0;
      paid += CENTS;
      fees += fees > 0 || activated || receipt.index() > activeIndex ? 1 : 0;
      assertThat(receipt.result()).isEqualTo(new Balance(-paid - fees, fees));
    }
    assertThat(fees).isPositive();
    return fees;
  }

  /** Restarts a replica with a different state machine class, and waits until it has caught up. */
  private void deploy(QuorateClient client, Payments payments, String node, Class<?> machine) {
    stop(node);
    var _ = start(node, machine).awaitLine(QuorateJvm.READY);
    long index = payments.awaitMore();
    Await.until(
        () -> {
          ReplicaReport report = MultiProcessCluster.reports(client).get(node);
          return report != null && report.healthy() && report.appliedIndex() >= index;
        },
        this::output);
  }

  private TestProcess start(String node, Class<?> machine) {
    URI classes =
        URI.create(machine.getProtectionDomain().getCodeSource().getLocation().toString());
    TestProcess process =
        QuorateJvm.serve(
                config(),
                node,
                "--machine",
                machine.getName(),
                "--jars",
                Path.of(classes).toString())
            .start();
    processes.put(node, process);
    return process;
  }

  private void stop(String node) {
    TestProcess process = Objects.requireNonNull(processes.get(node));
    process.terminate().awaitSuccess();
  }

  private void runAdminCommand(String command, String option, String node) {
    CliResult result =
        CliResult.run("admin", command, "--config", config().toString(), option, node);
    assertThat(result.code()).as("%s%s", result, output()).isZero();
  }

  private static List<Long> activeVersions(QuorateClient client) {
    return MultiProcessCluster.reports(client).values().stream()
        .map(report -> report.counters().getOrDefault(ReplicaReport.ACTIVE_VERSION, 0L))
        .toList();
  }

  /** Reads accounts from the local state of one replica. */
  private List<Balance> read(String node, long index, String... names) throws IOException {
    Path config = writeConfig("only-" + node + ".conf", List.of(node));
    try (QuorateClient client = QuorateClient.connect(GroupConfig.load(config, Map.of()))) {
      List<Balance> balances = new ArrayList<>();
      for (String name : names) {
        balances.add(accounts(client).read(name, ReadConsistency.local(index)).join());
      }
      return balances;
    }
  }

  private static TypedLog<AccountsV2.Command, Balance, String> accounts(QuorateClient client) {
    return TypedLog.of(client.log(), new AccountsV2());
  }

  private Path config() {
    return tempDir.resolve("quorate.conf");
  }

  /**
   * Writes a configuration file with long election timeouts, which prevent spurious elections on a
   * busy machine.
   */
  private Path writeConfig(String name, List<String> nodes) throws IOException {
    List<String> members =
        nodes.stream().map(node -> node + " = \"127.0.0.1:" + ports.get(node) + "\"").toList();
    return Files.writeString(
        tempDir.resolve(name),
        """
        quorate {
          group = accounts, backend = raft, data-dir = data
          raft { election-timeout = 1 s .. 2 s, heartbeat-interval = 100 ms }
          members { %s }
        }
        """
            .formatted(String.join(", ", members)));
  }

  private String output() {
    return String.join("", processes.values().stream().map(TestProcess::output).toList());
  }

  /**
   * Submits a payment from ann to bob every 20 ms, without waiting for earlier payments to
   * complete.
   */
  private static final class Payments implements AutoCloseable {
    private static final int IN_FLIGHT_MAX = 256;

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final List<CompletableFuture<TypedReceipt<Balance>>> responses = new ArrayList<>();
    private final TypedSession<AccountsV2.Command, Balance> session;
    private final ScheduledFuture<?> task;

    Payments(TypedSession<AccountsV2.Command, Balance> session) {
      this.session = session;
      this.task =
          timer.scheduleWithFixedDelay(this::submitUnlessFull, 0, 20, TimeUnit.MILLISECONDS);
    }

    private synchronized void submitUnlessFull() {
      int oldest = responses.size() - IN_FLIGHT_MAX;
      if (oldest < 0 || responses.get(oldest).isDone()) {
        var _ = submit();
      }
    }

    private synchronized CompletableFuture<TypedReceipt<Balance>> submit() {
      responses.add(session.submit(new Pay("ann", "bob", CENTS)));
      return responses.getLast();
    }

    /** Submits one more payment, waits for it, and returns its index. */
    long awaitMore() {
      return submit().join().index();
    }

    /** Stops the load and returns all receipts in order; throws if a payment has failed. */
    List<TypedReceipt<Balance>> finish() {
      assertThat(task.isDone()).as("the workload must still be running").isFalse();
      close();
      synchronized (this) {
        return responses.stream().map(CompletableFuture::join).toList();
      }
    }

    @Override
    public void close() {
      timer.close();
    }
  }
}
