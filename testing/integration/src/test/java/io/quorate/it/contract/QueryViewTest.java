// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.contract;

import static io.quorate.api.ReadConsistency.LINEARIZABLE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.error.CommandFailed;
import io.quorate.api.error.ReadRefused;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.QueryContext;
import io.quorate.api.statemachine.QueryView;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.node.QuorateNode;
import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.EchoStateMachine;
import io.quorate.sim.local.LocalCluster;
import java.io.IOError;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests queries that the state machine answers from a view, on real threads. */
final class QueryViewTest {
  @TempDir private Path directory;

  private final CompletableFuture<Void> released = new CompletableFuture<>();
  private final AtomicInteger answering = new AtomicInteger();
  private final AtomicInteger openViews = new AtomicInteger();
  private volatile Runnable duringAnswer = released::join;
  private volatile Runnable duringQuery = () -> {};
  private String applyTimeout = "90 s";
  private LocalCluster group;
  private QuorateNode node;

  /** Holds the last command. The query {@code slow} gets a view. */
  private final class Register extends EchoStateMachine {
    private byte[] value = {};

    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      value = command;
      return command;
    }

    @Override
    public byte[] query(byte[] query) {
      duringQuery.run();
      return value;
    }

    @Override
    public @Nullable QueryView queryView(byte[] query) {
      return new String(query, UTF_8).equals("slow") ? new View(value) : null;
    }
  }

  private final class View implements QueryView {
    private final byte[] value;

    View(byte[] value) {
      this.value = value;
      openViews.incrementAndGet();
    }

    @Override
    public byte[] answer(QueryContext context) {
      answering.incrementAndGet();
      duringAnswer.run();
      return value;
    }

    @Override
    public void close() {
      openViews.decrementAndGet();
    }
  }

  private void start(String backend) {
    group = new LocalCluster(directory, backend, 1, Register::new);
    group.set("state-machine.apply-timeout", applyTimeout);
    node = group.start("n1");
    write("old");
  }

  private void write(String value) {
    Await.value(node.log().submit(value.getBytes(UTF_8)));
  }

  private CompletableFuture<String> read(String query) {
    return node.log()
        .read(query.getBytes(UTF_8), LINEARIZABLE)
        .thenApply(answer -> new String(answer, UTF_8));
  }

  @AfterEach
  void everyViewIsClosed() {
    released.complete(null);
    group.close();
    Await.until("all views are closed", () -> openViews.get() == 0);
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos", "s3"})
  void commandsAndQuickQueriesPassTheViews(String backend) {
    start(backend);
    List<CompletableFuture<String>> slow = Stream.generate(() -> read("slow")).limit(6).toList();
    Await.until("four views are answering", () -> answering.get() == 4);

    write("new");
    assertThat(Await.value(read("quick"))).isEqualTo("new");
    assertThat(openViews).hasValue(4);
    released.complete(null);

    assertThat(slow.stream().map(Await::value))
        .containsExactlyInAnyOrder("old", "old", "old", "old", "new", "new");
    assertThat(node.metrics().queryTimes().count()).isGreaterThanOrEqualTo(7);
  }

  @Test
  void errorInAViewFailsOnlyItsQuery() {
    start("raft");
    duringAnswer =
        () -> {
          throw new StackOverflowError("too deep");
        };

    assertThat(Await.failure(read("slow")))
        .isInstanceOf(CommandFailed.class)
        .hasMessageContaining("too deep");
    write("new");
  }

  @Test
  void viewCannotCallItsOwnGroup() {
    start("raft");
    var inner = new CompletableFuture<Throwable>();
    duringAnswer = () -> inner.complete(Await.failure(read("quick")));

    assertThat(Await.value(read("slow"))).isEqualTo("old");
    assertThat(inner.join()).isInstanceOf(ReadRefused.class);
  }

  @Test
  void viewWhoseStorageWasReplacedDoesNotHaltTheReplica() {
    start("raft");
    duringAnswer = QueryViewTest::failStorage;

    assertThat(Await.value(read("slow"))).isEqualTo("old");
    assertThat(node.failure()).isEmpty();
  }

  @Test
  void brokenStorageHaltsTheReplica() {
    start("raft");
    duringAnswer = QueryViewTest::failStorage;
    duringQuery = QueryViewTest::failStorage;

    var _ = read("slow");

    Await.until("the replica halts", () -> node.failure().isPresent());
  }

  private static void failStorage() {
    throw new IOError(new StorageFault("the database is closed"));
  }

  @Test
  void replicaIsSuspendedOnlyWhileAllViewsHang() {
    applyTimeout = "2 s";
    start("raft");
    var _ = Stream.generate(() -> read("slow")).limit(4).toList();

    Await.untilAsserted(
        () -> assertThat(node.status().health()).contains("all threads for query views"));
    assertThat(node.isReady()).isFalse();
    released.complete(null);

    Await.until("the replica serves again", node::isReady);
    write("new");
    assertThat(Await.value(read("slow"))).isEqualTo("new");
  }

  @Test
  void replicaClosesWhileAViewHangs() {
    applyTimeout = "2 s";
    start("raft");
    CompletableFuture<String> slow = read("slow");
    Await.until("the view is answering", () -> answering.get() == 1);

    group.kill("n1");

    assertThat(Await.failure(slow)).isNotNull();
  }
}
