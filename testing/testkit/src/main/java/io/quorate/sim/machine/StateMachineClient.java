// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.machine;

import io.quorate.api.ReadConsistency;
import io.quorate.api.Receipt;
import io.quorate.api.ReplicatedLog;
import io.quorate.api.Session;
import io.quorate.api.error.CommandFailed;
import io.quorate.api.error.CommandTooLarge;
import io.quorate.api.error.ReadRefused;
import io.quorate.api.error.SessionExpired;
import io.quorate.sim.workload.SimWorkload;
import io.quorate.sim.workload.WorkloadClient;
import io.quorate.sim.world.SimRandom;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A simulated client that sends requests and checks the responses against the log. */
final class StateMachineClient<C, Q> extends WorkloadClient {
  private static final long RETRY_DELAY_NANOS = 20_000_000;

  private final Supplier<? extends ReplicatedLog> connection;
  private final ExecutionTree tree;
  private final ExecutionLog log;

  private final StateMachineTestConfig<?, C, Q> config;
  private final @Nullable RollingUpgrade rollout;

  private final SimRandom commandRandom;
  private ReplicatedLog replicated;

  private long called;
  private long completed;

  StateMachineClient(
      SimWorkload workload,
      int number,
      Supplier<? extends ReplicatedLog> connection,
      ExecutionTree tree,
      StateMachineTestConfig<?, C, Q> config,
      @Nullable RollingUpgrade rollout) {
    super(workload, number);

    this.connection = connection;
    this.replicated = connection.get();
    this.tree = tree;
    this.log = tree.logs().getFirst();

    this.config = config;
    this.rollout = rollout;

    this.commandRandom = world.random("commands/c" + number);
  }

  long called() {
    return called;
  }

  long completed() {
    return completed;
  }

  @Override
  protected ReplicatedLog connect() {
    if (!replicated.equals(connection.get())) { // The operator has restarted the client.
      replicated = connection.get();
      session = null;
    }
    return replicated;
  }

  @Override
  protected void call(Session open, boolean probe) {
    Draw<? extends Q> queries = config.queries;
    if (!probe && queries != null && random.chance(options.readRate())) {
      sendQuery(queries);
    } else {
      submit(open);
    }
  }

  private byte[] nextCommand() {
    byte[] newCommand = rollout == null ? null : rollout.newCommand(commandRandom, number);
    return newCommand != null
        ? newCommand
        : config.encode.apply(Objects.requireNonNull(config.commands).draw(commandRandom, number));
  }

  /** Submits a command for an additional client, whose success does not prove this one's. */
  CompletableFuture<Receipt> submitVia(Function<byte[], CompletableFuture<Receipt>> via) {
    byte[] bytes = nextCommand();
    long floor = log.knownIndex();
    called++;
    CompletableFuture<Receipt> result = via.apply(bytes.clone());
    result.thenAccept(receipt -> onReceipt(bytes, floor, receipt));
    return result;
  }

  private void submit(Session open) {
    byte[] bytes = nextCommand();
    long floor = log.knownIndex();
    called++;
    track(
        open.submit(bytes.clone()),
        (receipt, failure) -> {
          if (receipt != null) {
            onReceipt(bytes, floor, receipt);
          }
          continueLivenessCheck(
              receipt != null || onFailure(open, bytes, unwrap(failure)), RETRY_DELAY_NANOS);
        });
  }

  private void onReceipt(byte[] command, long floor, Receipt receipt) {
    completed++;
    if (!tree.allowsBranches()) { // The indexes of different histories are not comparable.
      log.onIndexObserved(receipt.index());
    }
    AppliedCommand applied = tree.logOf(command, receipt).at(receipt.index());
    String what =
        "c" + number + " received a receipt for " + config.formatters.command().apply(command);
    if (applied == null || !Arrays.equals(applied.command(), command)) {
      world.fail(
          what
              + " with index "
              + receipt.index()
              + ", but the command was not applied at that index");
    } else if (receipt.index() <= floor) {
      world.fail(
          what
              + " with index "
              + receipt.index()
              + ", which was applied before the command was submitted");
    } else if (!Arrays.equals(applied.outcome().result(), receipt.result())) {
      world.fail(
          what
              + " with the wrong result: "
              + config.formatters.result().apply(receipt.result())
              + " instead of "
              + applied.outcome().format(config.formatters));
    }
  }

  /** Returns true if the failure shows that the group serves this client. */
  private boolean onFailure(Session open, byte[] command, Throwable cause) {
    // CommandFailed means that the command was applied and threw an exception.
    if (cause instanceof CommandFailed) {
      completed++;
      return true;
    } else if (cause instanceof ReadRefused) {
      log.onRejected(command, String.valueOf(cause.getMessage()));
      // If the leader rejects every command, let the liveness check pass. The final check reports
      // that problem with a more helpful message.
      return !tree.latest().hasCommands();
    } else if (cause instanceof CommandTooLarge) {
      world.fail("a command of " + command.length + " bytes is too large: " + cause.getMessage());
    } else if (cause instanceof SessionExpired && open.equals(session)) {
      session = null;
    }
    return false;
  }

  private void sendQuery(Draw<? extends Q> queries) {
    byte[] query = config.encodeQuery.apply(queries.draw(commandRandom, number));
    long floor = log.knownIndex();
    called++;
    track(
        replicated.read(query.clone(), ReadConsistency.LINEARIZABLE),
        (answered, _) -> {
          if (answered == null) {
            return;
          }
          completed++;
          if (tree.allowsBranches()) {
            return; // The replica has recorded its answer.
          }
          RecordedQuery question = RecordingStateMachine.decodeQueryResult(query, answered);
          log.onIndexObserved(question.index());
          log.onQueryCompleted(question);
          if (question.index() < floor) {
            world.fail(
                "c"
                    + number
                    + " got a stale result for "
                    + config.formatters.query().apply(query)
                    + ": it read index "
                    + question.index()
                    + ", but index "
                    + floor
                    + " was already applied");
          }
        });
  }
}
