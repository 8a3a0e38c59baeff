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
import io.quorate.sim.workload.WorkloadOptions;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.World;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** A simulated client that sends requests and checks the responses against the log. */
final class MachineClient<C, Q> {
  private static final long AGAIN_NANOS = 20_000_000;

  private final World world;
  private final int number;
  private final ReplicatedLog replicated;
  private final MachineLog log;
  private final WorkloadOptions options;
  private final Setup<?, C, Q> setup;
  private final @Nullable Rollout rollout;
  private final SimRandom random;
  private final SimRandom drawn;
  private @Nullable Session session;
  private boolean opening;
  private boolean stopped;
  private boolean proving;
  private boolean proved;
  private int inFlight;
  private long called;
  private long completed;

  MachineClient(
      World world,
      int number,
      ReplicatedLog replicated,
      MachineLog log,
      WorkloadOptions options,
      Setup<?, C, Q> setup,
      @Nullable Rollout rollout) {
    this.world = world;
    this.number = number;
    this.replicated = replicated;
    this.log = log;
    this.options = options;
    this.setup = setup;
    this.rollout = rollout;
    this.random = world.random("workload/c" + number);
    this.drawn = world.random("commands/c" + number);
  }

  void start() {
    world.after(1_000 + random.exponential(options.thinkMeanNanos()), this::act);
  }

  void stop() {
    stopped = true;
  }

  /** Keeps submitting commands until one is acknowledged. */
  void prove() {
    proving = true;
    act();
  }

  boolean hasProved() {
    return proved;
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

  private void act() {
    boolean proof = proving && !proved;
    if (stopped && !proof) {
      return;
    }
    Session open = session;
    if (open == null) {
      openSession();
    } else if (proof || inFlight < options.inFlightMax()) {
      if (!proof && setup.queries() != null && random.chance(options.readRate())) {
        ask(setup.queries());
      } else {
        submit(open);
      }
    }
    if (!proof) {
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
          tryAgain();
        });
  }

  private void tryAgain() {
    if (proving && !proved) {
      world.after(AGAIN_NANOS, this::act);
    }
  }

  private byte[] nextCommand() {
    byte[] newCommand = rollout == null ? null : rollout.newCommand(drawn, number);
    return newCommand != null
        ? newCommand
        : setup.encode().apply(Objects.requireNonNull(setup.commands()).draw(drawn, number));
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
            onReceipt(bytes, floor, receipt);
          } else {
            onFailure(open, bytes, cause(failure));
          }
          tryAgain();
        });
  }

  private void onReceipt(byte[] command, long floor, Receipt receipt) {
    completed++;
    proved |= proving;
    log.onKnown(receipt.index());
    Applied applied = log.at(receipt.index());
    String what =
        "c" + number + " received a receipt for " + setup.words().command().apply(command);
    if (applied == null || !Arrays.equals(applied.command(), command)) {
      world.fail(
          what + " with index " + receipt.index() + ", but the command was not applied there");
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
              + setup.words().result().apply(receipt.result())
              + " instead of "
              + applied.outcome().text(setup.words()));
    }
  }

  private void onFailure(Session open, byte[] command, Throwable cause) {
    if (cause instanceof CommandFailed) { // an exception is a result, too
      completed++;
      proved |= proving;
    } else if (cause instanceof ReadRefused) {
      log.onRejected(command, String.valueOf(cause.getMessage()));
      proved |= proving && !log.hasCommands(); // the final check reports that all were rejected
    } else if (cause instanceof CommandTooLarge) {
      world.fail("a command of " + command.length + " bytes is too large: " + cause.getMessage());
    } else if (cause instanceof SessionExpired && open.equals(session)) {
      session = null;
    }
  }

  private void ask(Draw<? extends Q> queries) {
    byte[] query = setup.encodeQuery().apply(queries.draw(drawn, number));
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
          Question question = WatchedMachine.question(query, answered);
          log.onAnswered(question);
          if (question.index() < floor) {
            world.fail(
                "c"
                    + number
                    + " got a stale result for "
                    + setup.words().query().apply(query)
                    + ": it read index "
                    + question.index()
                    + ", but index "
                    + floor
                    + " was already applied");
          }
        });
  }

  private static Throwable cause(Throwable failure) {
    Throwable cause = failure;
    while (cause instanceof CompletionException && cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause;
  }
}
