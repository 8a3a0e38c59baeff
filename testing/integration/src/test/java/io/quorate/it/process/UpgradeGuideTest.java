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
import io.quorate.it.docs.DocumentationFiles;
import io.quorate.it.process.AccountsV2.Balance;
import io.quorate.it.process.AccountsV2.Close;
import io.quorate.it.process.AccountsV2.Pay;
import io.quorate.node.QuorateClient;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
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
  private static final long CENTS = 100;

  @AutoClose private MultiProcessCluster group;

  @TempDir private Path tempDir;

  @Test
  void theGuideQuotesTheTestedCode() throws IOException {
    String source =
        DocumentationFiles.read(
            "testing/integration/src/test/java/io/quorate/it/process/AccountsV2.java");
    List<String> snippets =
        Pattern.compile("```java\n(.*?)```", Pattern.DOTALL)
            .matcher(DocumentationFiles.read("docs/using/changing-your-state-machine.md"))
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
    group = new MultiProcessCluster(new LocalCluster(tempDir, "raft", 3));
    QuorateClient client =
        group.withLauncher(node -> group.serve(node, AccountsV1.class)).startAll().client();

    try (Payments payments = new Payments(accounts(client).openSession().join())) {
      TypedSession<AccountsV2.Command, Balance> session = accounts(client).openSession().join();
      session.submit(new Pay("cat", "bob", 7)).join();

      // An upgraded replica becomes leader and takes a snapshot. The old replicas must still be
      // able to follow it.
      deploy(payments, "n1", AccountsV2.class);
      group.run("admin", "transfer", "--to", "n1").assertSucceeds();
      payments.awaitMore();
      assertThatThrownBy(() -> session.submit(new Close("cat")).join())
          .hasCauseInstanceOf(ReadRefused.class)
          .hasMessageContaining(
              "the command requires state machine version 2, but version 1 is active");
      group.run("admin", "snapshot", "--node", "n1").assertSucceeds();
      deploy(payments, "n1", AccountsV1.class);

      deploy(payments, "n1", AccountsV2.class);
      deploy(payments, "n2", AccountsV2.class);
      long lastOfVersion1 = payments.awaitMore();
      Await.untilAsserted(() -> assertThat(activeVersions()).containsExactly(1L, 1L, 1L));
      deploy(payments, "n3", AccountsV2.class);
      Await.until(() -> activeVersions().equals(List.of(2L, 2L, 2L)), group::output);

      TypedReceipt<Balance> closed = session.submit(new Close("cat")).join();
      assertThat(closed.result()).isEqualTo(new Balance(-7, 0));
      payments.awaitMore();

      // n1 restores a snapshot in the new format. n2 replays the commands of both versions.
      group.run("admin", "snapshot", "--node", "n1").assertSucceeds();
      deploy(payments, "n1", AccountsV2.class);
      deploy(payments, "n2", AccountsV2.class);

      List<TypedReceipt<Balance>> receipts = payments.finish();
      long fees = assertFeesStartBetween(receipts, lastOfVersion1, closed.index());
      long paid = CENTS * receipts.size();
      for (String node : group.nodes()) {
        assertThat(read(node, receipts.getLast().index(), "ann", "bob", "cat"))
            .as(node)
            .containsExactly(
                new Balance(-paid - fees, fees), new Balance(paid + 7, 0), new Balance(0, 0));
      }
      Await.untilAsserted(() ->
          assertThat(group.reports().values())
              .hasSize(3)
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
  private void deploy(Payments payments, String node, Class<?> machine) {
    group.stop(node);
    group.start(node, group.serve(node, machine)).awaitLine(QuorateJvm.READY);
    long index = payments.awaitMore();
    Await.until(
        () -> {
          ReplicaReport report = group.reports().get(node);
          return report != null && report.healthy() && report.appliedIndex() >= index;
        },
        group::output);
  }

  private List<Long> activeVersions() {
    return group.reports().values().stream()
        .map(report -> report.counters().getOrDefault(ReplicaReport.ACTIVE_VERSION, 0L))
        .toList();
  }

  /** Reads accounts from the local state of one replica. */
  private List<Balance> read(String node, long index, String... names) throws IOException {
    try (QuorateClient client = group.connectOnly(node)) {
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
