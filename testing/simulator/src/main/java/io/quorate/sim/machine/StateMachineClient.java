// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.machine;

import io.quorate.api.ReadConsistency;
import io.quorate.api.Receipt;
import io.quorate.api.ReplicatedLog;
import io.quorate.api.Session;
import io.quorate.api.SessionOptions;
import io.quorate.api.SessionOptions.Order;
import io.quorate.api.error.CommandFailed;
import io.quorate.api.error.CommandTooLarge;
import io.quorate.api.error.ReadRefused;
import io.quorate.api.error.SessionExpired;
import io.quorate.sim.workload.LoadProfile;
import io.quorate.sim.workload.WorkloadOptions;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.World;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A simulated client that sends requests and checks the responses against the log. */
final class StateMachineClient<C, Q> {
  private static final long RETRY_DELAY_NANOS = 20_000_000;

  private final World world;
  private final int number;
  private final Supplier<? extends ReplicatedLog> connection;
  private final ExecutionTree tree;
  private final ExecutionLog log;
  private final WorkloadOptions options;
  private final LoadProfile profile;
  private final StateMachineTestConfig<?, C, Q> config;
  private final @Nullable RollingUpgrade rollout;
  private final SimRandom random;
  private final SimRandom commandRandom;
  private ReplicatedLog replicated;
  private @Nullable Session session;
  private boolean opening;
  private boolean stopped;
  private boolean checkingLiveness;
  private boolean recovered;
  private int inFlight;
  private long called;
  private long completed;

  StateMachineClient(
      World world,
      int number,
      Supplier<? extends ReplicatedLog> connection,
      ExecutionTree tree,
      WorkloadOptions options,
      LoadProfile profile,
      StateMachineTestConfig<?, C, Q> config,
      @Nullable RollingUpgrade rollout) {
    this.world = world;
    this.number = number;
    this.connection = connection;
    this.replicated = connection.get();
    this.tree = tree;
    this.log = tree.logs().getFirst();
    this.options = options;
    this.profile = profile;
    this.config = config;
    this.rollout = rollout;
    this.random = world.random("workload/c" + number);
    this.commandRandom = world.random("commands/c" + number);
  }

  void start() {
    world.after(1_000 + random.exponential(options.thinkMeanNanos()), this::sendNextRequest);
  }

  void stop() {
    stopped = true;
  }

  /** Keeps submitting commands until one is acknowledged. */
  void startLivenessCheck() {
    checkingLiveness = true;
    recovered = false;
    sendNextRequest();
  }

  boolean hasRecovered() {
    return recovered;
  }

  int inFlight() {
    return inFlight;
  }

  long called() {
    return called;
  }

  long completed() {
    return completed;
  }

  private void sendNextRequest() {
    boolean probe = checkingLiveness && !recovered;
    if (stopped && !probe) {
      return;
    }
    if (profile.isQuiet() && !probe) {
      start();
      return;
    }
    if (!replicated.equals(connection.get())) { // The operator has restarted the client.
      replicated = connection.get();
      session = null;
    }
    Session open = session;
    if (open == null) {
      openSession();
    } else if (probe || inFlight < options.inFlightMax()) {
      if (!probe && config.queries() != null && random.chance(options.readRate())) {
        sendQuery(config.queries());
      } else {
        submit(open);
      }
    }
    if (!probe) {
      start();
    }
  }

  private void openSession() {
    if (opening) {
      return;
    }
    opening = true;
    Order order = random.chance(options.orderedRate()) ? Order.SUBMISSION : Order.NONE;
    replicated
        .openSession(new SessionOptions(order, options.sessionExpiry()))
        .whenComplete((opened, failure) -> {
          opening = false;
          session = opened;
          scheduleRetry();
        });
  }

  private void scheduleRetry() {
    if (checkingLiveness && !recovered) {
      world.after(RETRY_DELAY_NANOS, this::sendNextRequest);
    }
  }

  private byte[] nextCommand() {
    byte[] newCommand = rollout == null ? null : rollout.newCommand(commandRandom, number);
    return newCommand != null
        ? newCommand
        : config
            .encode()
            .apply(Objects.requireNonNull(config.commands()).draw(commandRandom, number));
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
    inFlight++;
    open.submit(bytes.clone())
        .whenComplete((receipt, failure) -> {
          inFlight--;
          if (receipt != null) {
            recovered |= checkingLiveness;
            onReceipt(bytes, floor, receipt);
          } else {
            onFailure(open, bytes, unwrap(failure));
          }
          scheduleRetry();
        });
  }

  private void onReceipt(byte[] command, long floor, Receipt receipt) {
    completed++;
    if (!tree.allowsBranches()) { // The indexes of different histories are not comparable.
      log.onIndexObserved(receipt.index());
    }
    AppliedCommand applied = tree.logOf(command, receipt).at(receipt.index());
    String what =
        "c" + number + " received a receipt for " + config.formatters().command().apply(command);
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
              + config.formatters().result().apply(receipt.result())
              + " instead of "
              + applied.outcome().format(config.formatters()));
    }
  }

  private void onFailure(Session open, byte[] command, Throwable cause) {
    // CommandFailed means that the command was applied and threw an exception.
    if (cause instanceof CommandFailed) {
      completed++;
      recovered |= checkingLiveness;
    } else if (cause instanceof ReadRefused) {
      log.onRejected(command, String.valueOf(cause.getMessage()));
      // If the leader rejects every command, let the liveness check pass. The final check reports
      // that problem with a more helpful message.
      recovered |= checkingLiveness && !tree.latest().hasCommands();
    } else if (cause instanceof CommandTooLarge) {
      world.fail("a command of " + command.length + " bytes is too large: " + cause.getMessage());
    } else if (cause instanceof SessionExpired && open.equals(session)) {
      session = null;
    }
  }

  private void sendQuery(Draw<? extends Q> queries) {
    byte[] query = config.encodeQuery().apply(queries.draw(commandRandom, number));
    long floor = log.knownIndex();
    called++;
    inFlight++;
    replicated
        .read(query.clone(), ReadConsistency.LINEARIZABLE)
        .whenComplete((answered, failure) -> {
          inFlight--;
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
                    + config.formatters().query().apply(query)
                    + ": it read index "
                    + question.index()
                    + ", but index "
                    + floor
                    + " was already applied");
          }
        });
  }

  private static Throwable unwrap(Throwable failure) {
    Throwable cause = failure;
    while (cause instanceof CompletionException && cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause;
  }
}
