// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.ReadConsistency;
import io.quorate.api.effect.Effect;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.Codec;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.TypedStateMachine;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.protocol.StopReason;
import io.quorate.node.QuorateNode;
import io.quorate.node.plugin.StartException;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.LocalCluster;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the table "When your code fails" of {@code docs/operating/errors.md} on a real replica. */
@Tag("full")
@Timeout(300)
final class ApplicationFaultsTest {
  private enum Outcome {
    START_FAILS,
    HALTS,
    COMMAND_FAILS,
    QUERY_FAILS,
    SNAPSHOT_FAILS,
    CONTINUES
  }

  private static final byte[] ONE = ByteBuffer.allocate(Long.BYTES).putLong(1).array();

  private final Set<String> called = ConcurrentHashMap.newKeySet();
  private final CompletableFuture<Boolean> released = new CompletableFuture<>();
  private volatile Consumer<String> fault = method -> {};
  private volatile boolean restoreReadsNothing;
  private volatile int version = 1;
  private LocalCluster group;

  /** Leaves a stopped replica whose snapshot has the count 1, and new code to start it with. */
  @BeforeEach
  void prepare(@TempDir Path directory) {
    group =
        new LocalCluster(directory, "raft", 1)
            .withStarter(config ->
                QuorateNode.builder(config, new Counter())
                    .effects(
                        "mail",
                        (payload, attempt) -> {
                          call("effect handler");
                          return null;
                        })
                    .onRole(change -> call("role listener"))
                    .whileLeading(lead -> call("leader task"))
                    .start());
    QuorateNode node = group.start("n1");
    Await.value(node.log().submit(ONE, Await.TIMEOUT));
    Await.value(node.takeSnapshot());
    group.killAll();
    called.clear();
    version = 2;
  }

  @AfterEach
  void stop() {
    released.complete(true);
    group.close();
  }

  @ParameterizedTest
  @CsvSource({
    "name,            Exception, START_FAILS",
    "version,         Exception, START_FAILS",
    "validatesConcurrently, Exception, START_FAILS",
    "restore,         Exception, START_FAILS",
    "restore,         Error,     START_FAILS",
    "upgrade,         Exception, HALTS",
    "apply,           Error,     HALTS",
    "apply,           Exception, COMMAND_FAILS",
    "requiredVersion, Error,     COMMAND_FAILS",
    "decode,          Error,     COMMAND_FAILS",
    "encode,          Exception, COMMAND_FAILS",
    "query,           Error,     QUERY_FAILS",
    "snapshotVersion, Error,     SNAPSHOT_FAILS",
    "capture,         Error,     SNAPSHOT_FAILS",
    "writeTo,         Error,     SNAPSHOT_FAILS",
    "close,           Error,     CONTINUES",
    "digest,          Error,     CONTINUES",
    "effect handler,  Error,     CONTINUES",
    "role listener,   Error,     CONTINUES",
    "leader task,     Error,     CONTINUES",
    "callback,        Error,     CONTINUES"
  })
  void methodThrows(String method, String kind, Outcome expected) {
    inject(
        method,
        () -> {
          if (kind.equals("Error")) {
            throw new StackOverflowError("injected");
          }
          throw new IllegalStateException("injected");
        });

    assertThat(exercise(method)).isEqualTo(expected);

    assertCorrectedCodeRecovers();
  }

  @ParameterizedTest
  @CsvSource({
    "upgrade,         apply_stalled, the upgrade",
    "apply,           apply_stalled, admin skip",
    "requiredVersion, apply_stalled, validation",
    "digest,          apply_stalled, digest",
    "capture,         apply_stalled, hangs in capture()",
    "writeTo,         ,              hangs in writeTo()",
    "close,           ,              hangs in SnapshotSource.close()"
  })
  void hangIsReportedUntilTheMethodReturns(String method, String stopReason, String health) {
    group.set("state-machine.apply-timeout", "1s");
    inject(method, released::join);
    QuorateNode node = group.start("n1");
    var exercised =
        CompletableFuture.runAsync(() -> exercise(node, method), Thread::startVirtualThread);

    Await.untilAsserted(() -> {
      ReplicaReport status = node.status();
      assertThat(status.health()).contains(health);
      assertThat(status.healthy()).isFalse();
      assertThat(status.protocol().details().get(StopReason.DETAIL)).isEqualTo(stopReason);
    });
    released.complete(true);

    Await.value(exercised);
    group.awaitEach(each -> each.status().healthy());
  }

  @ParameterizedTest
  @CsvSource({"effect handler", "role listener", "leader task", "callback"})
  void hungCallbackDelaysNothingElse(String method) {
    inject(method, released::join);

    assertThat(exercise(method)).isEqualTo(Outcome.CONTINUES);
  }

  @ParameterizedTest
  @CsvSource({"capture", "writeTo"})
  void replicaWithAHungSnapshotCanBeRestarted(String method) {
    group.set("state-machine.apply-timeout", "1s");
    QuorateNode node = group.start("n1");
    Await.value(node.log().submit(ONE, Await.TIMEOUT));
    inject(method, released::join);
    var _ = node.takeSnapshot();
    Await.untilAsserted(() ->
        assertThat(node.status().health()).contains("hangs in " + method, "ApplicationFaultsTest"));

    group.killAll();

    assertThat(called).as("a view must stay open while it is written").doesNotContain("close");
    assertCorrectedCodeRecovers();
  }

  @Test
  void hungQuerySuspendsTheReplicaOnceACommandWaits() {
    QuorateNode node = group.set("state-machine.apply-timeout", "1s").start("n1");
    Await.value(node.log().submit(ONE, Await.TIMEOUT));
    inject("query", released::join);
    var query = node.log().read(ONE, ReadConsistency.LINEARIZABLE, Await.TIMEOUT);
    Await.until("the query runs", () -> called.contains("query"));
    var command = node.log().submit(ONE, Await.TIMEOUT);

    Await.untilAsserted(() -> assertThat(node.status().health()).startsWith("suspended: a query"));
    released.complete(true);

    Await.value(CompletableFuture.allOf(query, command));
  }

  @Test
  void haltListenersThatThrowOrHangDelayNoOther() {
    inject(
        "upgrade",
        () -> {
          throw new IllegalStateException("injected");
        });
    QuorateNode node = group.start("n1");
    CompletableFuture<String> reason = new CompletableFuture<>();

    node.onHalt(_ -> released.join());
    node.onHalt(_ -> {
      throw new StackOverflowError("injected");
    });
    node.onHalt(reason::complete);

    assertThat(Await.value(reason)).contains("Fix upgrade()");
  }

  @Test
  void threadStateReachesNoOtherCall() {
    ClassLoader foreign = new ClassLoader() {};
    List<String> affected = new CopyOnWriteArrayList<>();
    fault =
        method -> {
          // These return constants, or run within another call.
          if (!method.matches("name|version|snapshotVersion|validatesConcurrently|decode|encode")) {
            Thread thread = Thread.currentThread();
            if (thread.isInterrupted() || foreign.equals(thread.getContextClassLoader())) {
              affected.add(method);
            }
            thread.interrupt();
            thread.setContextClassLoader(foreign);
          }
        };

    assertThat(exercise("digest")).isEqualTo(Outcome.CONTINUES);

    assertThat(affected).isEmpty();
    assertThat(Thread.interrupted()).isFalse();
    assertThat(Thread.currentThread().getContextClassLoader()).isNotSameAs(foreign);
    assertCorrectedCodeRecovers();
  }

  @Test
  void restoreThatReadsTooLittleFailsTheStart() {
    restoreReadsNothing = true;

    assertThatThrownBy(() -> group.start("n1"))
        .isInstanceOf(StartException.class)
        .hasMessageContaining("restore() of the state machine counter left 8 of 8 bytes unread")
        .hasMessageNotContaining("cannot be used");

    restoreReadsNothing = false;
    assertCorrectedCodeRecovers();
  }

  private void inject(String method, Runnable action) {
    fault =
        name -> {
          if (name.equals(method)) {
            action.run();
          }
        };
  }

  private void call(String method) {
    called.add(method);
    fault.accept(method);
  }

  private Outcome exercise(String method) {
    QuorateNode node;
    try {
      node = group.start("n1");
    } catch (RuntimeException e) {
      assertThat(e).hasMessageContaining("injected");
      return Outcome.START_FAILS;
    }
    return exercise(node, method);
  }

  /** Uses the replica until it has called the method, and returns the first failure. */
  private Outcome exercise(QuorateNode node, String method) {
    do {
      var command = node.log().submit(ONE, Await.TIMEOUT);
      Await.until("the command ends", () -> command.isDone() || hasHalted(node));
      if (hasHalted(node)) {
        return Outcome.HALTS;
      }
      if (fails(command)) {
        return Outcome.COMMAND_FAILS;
      }
      // A callback of a completed future would run on this thread.
      Thread caller = Thread.currentThread();
      var _ =
          node.log()
              .submit(ONE, Await.TIMEOUT)
              .thenRun(() -> {
                if (!Thread.currentThread().equals(caller)) {
                  call("callback");
                }
              });
      if (fails(node.log().read(ONE, ReadConsistency.LINEARIZABLE))) {
        return Outcome.QUERY_FAILS;
      }
      if (!called.contains("close") && fails(node.takeSnapshot())) {
        return Outcome.SNAPSHOT_FAILS;
      }
    } while (!called.contains(method));
    Await.value(node.log().submit(ONE, Await.TIMEOUT));
    return Outcome.CONTINUES;
  }

  private static boolean fails(CompletableFuture<?> call) {
    return Await.value(call.handle((result, failure) -> failure != null));
  }

  private static boolean hasHalted(QuorateNode node) {
    String reason = node.status().protocol().details().get(StopReason.DETAIL);
    assertThat(reason).isIn(null, "state_machine_failed", "apply_stalled");
    return "state_machine_failed".equals(reason);
  }

  private void assertCorrectedCodeRecovers() {
    group.killAll();
    fault = method -> {};
    // A command that threw has another result now.
    QuorateNode node = group.set("state-machine.verify-results", false).start("n1");

    byte[] count = Await.value(node.log().submit(ONE, Await.TIMEOUT)).result();

    assertThat(ByteBuffer.wrap(count).getLong()).isGreaterThan(1);
    Await.value(node.takeSnapshot());
  }

  private final class Counter implements TypedStateMachine<Long, Long, Long>, Codec<Long> {
    private long count;

    @Override
    public byte[] encode(Long value) {
      call("encode");
      return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
    }

    @Override
    public Long decode(byte[] bytes) {
      call("decode");
      return ByteBuffer.wrap(bytes).getLong();
    }

    @Override
    public Codec<Long> commands() {
      return this;
    }

    @Override
    public Codec<Long> results() {
      return this;
    }

    @Override
    public Codec<Long> queries() {
      return this;
    }

    @Override
    public String name() {
      call("name");
      return "counter";
    }

    @Override
    public int version() {
      call("version");
      return version;
    }

    @Override
    public int snapshotVersion() {
      call("snapshotVersion");
      return 1;
    }

    @Override
    public boolean validatesConcurrently() {
      call("validatesConcurrently");
      return false;
    }

    @Override
    public void upgrade(int fromVersion, ApplyContext context) {
      call("upgrade");
    }

    @Override
    public int requiredVersionTyped(Long command) {
      call("requiredVersion");
      return version;
    }

    @Override
    public Long applyTyped(Long command, ApplyContext context) {
      call("apply");
      context.emit(Effect.of("mail", "", ONE));
      count += command;
      return count;
    }

    @Override
    public Long queryTyped(Long query) {
      call("query");
      return count;
    }

    @Override
    public byte[] digest() {
      call("digest");
      return ONE;
    }

    @Override
    public SnapshotSource capture() {
      call("capture");
      long captured = count;
      return new SnapshotSource() {
        @Override
        public void writeTo(OutputStream out) throws IOException {
          call("writeTo");
          new DataOutputStream(out).writeLong(captured);
        }

        @Override
        public void close() {
          call("close");
        }
      };
    }

    @Override
    public void restore(InputStream in, int format) throws IOException {
      call("restore");
      count = restoreReadsNothing ? 0 : new DataInputStream(in).readLong();
    }
  }
}
