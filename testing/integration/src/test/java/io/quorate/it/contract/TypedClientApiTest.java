// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.ReadConsistency;
import io.quorate.api.SessionOptions;
import io.quorate.api.error.CommandFailed;
import io.quorate.api.error.ConsensusException;
import io.quorate.api.error.ConsensusException.Outcome;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.Codec;
import io.quorate.api.statemachine.QueryContext;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.TypedStateMachine;
import io.quorate.api.typed.TypedLog;
import io.quorate.api.typed.TypedReceipt;
import io.quorate.api.typed.TypedSession;
import io.quorate.node.QuorateNode;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Calendar;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the typed client API with a state machine that uses the default record codecs. */
@Timeout(60)
class TypedClientApiTest {
  private static final ReadConsistency FRESH = ReadConsistency.LINEARIZABLE;

  sealed interface Command permits Pay, Wait {}

  record Pay(String to, long amount) implements Command {}

  record Wait() implements Command {}

  record Balance(String account, long amount) {}

  private static class Accounts implements TypedStateMachine<Command, Balance, String> {
    private final CompletableFuture<Boolean> unblock = new CompletableFuture<>();
    private Map<String, Long> amounts = new TreeMap<>();

    @Override
    public Balance applyTyped(Command command, ApplyContext context) {
      return switch (command) {
        case Pay pay when pay.amount < 0 ->
            throw new IllegalStateException("the amount must not be negative");
        case Pay pay -> new Balance(pay.to, amounts.merge(pay.to, pay.amount, Long::sum));
        case Wait wait -> {
          unblock.join();
          yield new Balance("", 0);
        }
      };
    }

    @Override
    public Balance queryTyped(String account, QueryContext context) {
      return new Balance(account, amounts.getOrDefault(account, 0L));
    }

    @Override
    public SnapshotSource capture() {
      byte[] state = Codec.of(State.class).encode(new State(amounts));
      return out -> out.write(state);
    }

    @Override
    public void restore(InputStream in, int version) throws IOException {
      amounts = new TreeMap<>(Codec.of(State.class).decode(in.readAllBytes()).amounts);
    }
  }

  record State(Map<String, Long> amounts) {}

  record IncompatibleResult(Map<String, String> other) {}

  @TempDir private Path tempDir;
  private final Accounts machine = new Accounts();
  private QuorateNode node;
  private TypedLog<Command, Balance, String> log;

  @BeforeEach
  void start() throws IOException {
    start(machine, tempDir.resolve("default"));
  }

  private void start(Accounts machine, Path directory) {
    node = new LocalCluster(directory, "raft", 1).start("n1", machine);
    log = TypedLog.of(node.log(), new Accounts());
  }

  @AfterEach
  void stop() {
    machine.unblock.complete(true);
    node.close();
  }

  @Test
  @Tag("full")
  void aSessionOutlivesASlowCommandIfValidationUsesTheApplyLoop() throws IOException {
    Accounts slow =
        new Accounts() {
          @Override
          public boolean validatesConcurrently() {
            return false;
          }
        };
    node.close();
    start(slow, tempDir.resolve("slow"));
    var options = new SessionOptions(SessionOptions.Order.SUBMISSION, Duration.ofSeconds(3));
    var session = log.openSession(options).join();
    var idle = log.openSession(options).join();
    var waiting = session.submit(new Wait());
    // Keep submitting commands, so that the client sends no keep-alives for this session.
    for (int i = 0; i < 12; i++) {
      assertThatThrownBy(() -> waiting.get(500, TimeUnit.MILLISECONDS))
          .isInstanceOf(TimeoutException.class);
      session.submit(new Pay("ben", 1));
    }

    slow.unblock.complete(true);

    assertThat(session.submit(new Pay("ann", 1)).join().result().amount()).isEqualTo(1);
    assertThat(idle.submit(new Pay("ben", 1)).join().result().amount()).isEqualTo(13);
  }

  @Test
  void aCustomCodecIsUsedOnlyByTheThreadThatAppliesCommands() throws IOException {
    Codec<Command> codec = Codec.of(Command.class);
    Set<String> threads = ConcurrentHashMap.newKeySet();
    node.close();
    start(
        new Accounts() {
          @Override
          public Codec<Command> commands() {
            return Codec.of(
                codec::encode,
                bytes -> {
                  threads.add(Thread.currentThread().getName());
                  return codec.decode(bytes);
                });
          }
        },
        tempDir.resolve("custom"));
    var session = log.openSession().join();

    var calls = Stream.generate(() -> session.submit(new Pay("ann", 1))).limit(500).toList();

    assertThat(calls.getLast().join().result().amount()).isEqualTo(500);
    assertThat(threads).singleElement().asString().endsWith("apply");
  }

  @Test
  void overriddenValidationDoesNotRunOnTheThreadThatReceivesCommands() {
    Set<String> threads = ConcurrentHashMap.newKeySet();
    node.close();
    start(
        new Accounts() {
          @Override
          public synchronized int requiredVersionTyped(Command command) {
            threads.add(Thread.currentThread().getName());
            return 1;
          }
        },
        tempDir.resolve("locking"));

    log.openSession().join().submit(new Pay("ann", 1)).join();

    assertThat(threads).singleElement().asString().endsWith("apply");
    assertThat(machine.validatesConcurrently()).isTrue();
    assertThat(
            new Accounts() {
              @Override
              public boolean frees(byte[] command) {
                return true;
              }
            }.validatesConcurrently())
        .isFalse();
  }

  @Test
  void typedCommandsAndQueriesRoundTrip() {
    try (TypedSession<Command, Balance> session = log.openSession().join()) {
      TypedReceipt<Balance> first = session.submit(new Pay("ann", 5)).join();
      assertThat(first.result()).isEqualTo(new Balance("ann", 5));
      assertThat(first.index()).isGreaterThan(session.id());
      TypedReceipt<Balance> second =
          session.submit(new Pay("ann", 2), Duration.ofSeconds(20)).thenApply(same -> same).join();
      assertThat(second.result().amount()).isEqualTo(7);
      assertThat(log.read("ann", FRESH).join()).isEqualTo(new Balance("ann", 7));
    }
  }

  @Test
  void typedCallsPropagateFailures() {
    TypedSession<Command, Balance> session = log.openSession().join();
    assertThatThrownBy(() -> session.submit(new Pay("ann", -1)).join())
        .hasCauseInstanceOf(CommandFailed.class)
        .hasMessageContaining("the amount must not be negative");
    assertThat(session.submit(new Pay("ann", -1)).handle((receipt, failure) -> failure).join())
        .isInstanceOf(CommandFailed.class);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> session.submit(new Pay("\udc00", 1)))
        .withMessageStartingWith("Pay.to: ");
  }

  /** A command is reported as applied even if its result cannot be decoded. */
  @Test
  void undecodableResultIsReportedAsApplied() {
    Codec<IncompatibleResult> results = Codec.of(IncompatibleResult.class);
    Codec<IncompatibleResult> withoutLayout = Codec.of(results::encode, results::decode);
    TypedLog<Command, IncompatibleResult, String> other =
        TypedLog.of(node.log(), machine.commands(), withoutLayout, machine.queries());
    Throwable failure =
        other.submitIdempotent(new Pay("ann", 5)).handle((receipt, thrown) -> thrown).join();
    assertThat(failure).hasMessageContaining("was applied, but its result cannot be decoded");
    assertThat(((ConsensusException) failure).outcome()).isEqualTo(Outcome.APPLIED);
    assertThat(log.read("ann", FRESH).join().amount()).isEqualTo(5);
  }

  @Test
  void callsCanTimeOutAndBeCancelled() {
    TypedSession<Command, Balance> session = log.openSession().join();
    CompletableFuture<TypedReceipt<Balance>> given = session.submit(new Wait());
    assertThatThrownBy(() -> given.get(1, TimeUnit.MILLISECONDS))
        .isInstanceOf(TimeoutException.class);
    assertThatThrownBy(() -> given.orTimeout(1, TimeUnit.MILLISECONDS).join())
        .hasCauseInstanceOf(TimeoutException.class);
    CompletableFuture<TypedReceipt<Balance>> cancelled = session.submit(new Pay("ann", 1));
    assertThat(cancelled.cancel(false)).isTrue();
    assertThat(cancelled).isCancelled();
    machine.unblock.complete(true);
    assertThat(session.submit(new Pay("ann", 1)).join().result().amount()).isBetween(1L, 2L);
  }

  record CalendarCommand(Calendar time) {}

  private abstract static class UnsupportedTypeMachine
      implements TypedStateMachine<CalendarCommand, Balance, String> {}

  @Test
  void unsupportedTypeIsRejectedAtStartup() {
    UnsupportedTypeMachine machine =
        new UnsupportedTypeMachine() {
          @Override
          public Balance applyTyped(CalendarCommand command, ApplyContext context) {
            return new Balance("", 0);
          }

          @Override
          public SnapshotSource capture() {
            return out -> {};
          }

          @Override
          public void restore(InputStream in, int version) {}
        };
    assertThatIllegalArgumentException()
        .isThrownBy(() -> QuorateNode.start(node.config(), machine))
        .withMessageContaining("CalendarCommand.time: unsupported type Calendar");
  }

  @Test
  void recordStateIsRestored() {
    log.submitIdempotent(new Pay("ann", 5)).join();
    node.takeSnapshot().join();
    Accounts restored = new Accounts();
    node.close();
    node = QuorateNode.start(node.config(), restored);
    assertThat(TypedLog.of(node.log(), restored).read("ann", FRESH).join().amount()).isEqualTo(5);
  }
}
