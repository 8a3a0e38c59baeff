// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.workload;

import io.quorate.api.ReplicatedLog;
import io.quorate.api.Session;
import io.quorate.api.SessionOptions;
import io.quorate.api.SessionOptions.Order;
import io.quorate.api.error.ConsensusException;
import io.quorate.api.error.ConsensusException.Outcome;
import io.quorate.sim.world.Participant;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.World;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A simulated user of the client library. It keeps a session open, and makes calls with think time
 * between them. Calls and callbacks run on the event queue.
 *
 * @hidden
 */
public abstract class WorkloadClient implements Participant {
  private static final long OPEN_RETRY_NANOS = 20_000_000;

  protected final World world;
  protected final WorkloadOptions options;
  protected final SimRandom random;
  protected final int number;
  protected final String name;
  private final LoadProfile profile;

  /** The current session. If it is null, the next call opens one. */
  protected @Nullable Session session;

  private boolean opening;
  private boolean stopped;
  private boolean checkingLiveness;
  private boolean recovered;
  private int inFlight;

  protected WorkloadClient(SimWorkload workload, int number) {
    this.number = number;
    world = workload.world;
    options = workload.options;
    profile = workload.profile;
    name = "c" + number;
    random = world.random("workload/" + name);
  }

  /** Returns the client library. It is called before each call. */
  protected abstract ReplicatedLog connect();

  /**
   * Makes one call.
   *
   * @param probe whether the call must be a command, because it checks liveness
   */
  protected abstract void call(Session open, boolean probe);

  /** Called when a session was opened by a request from the given time. */
  protected void onOpened(Session opened, Order order, long calledNanos) {}

  @Override
  public final void start() {
    world.after(1_000 + random.exponential(options.thinkMeanNanos()), this::sendNextCall);
  }

  @Override
  public void stop() {
    stopped = true;
  }

  @Override
  public final void startLivenessCheck() {
    checkingLiveness = true;
    recovered = false;
    sendNextCall();
  }

  @Override
  public final boolean hasRecovered() {
    return recovered;
  }

  @Override
  public final int inFlight() {
    return inFlight;
  }

  /** Counts a call as pending until it completes, and then passes on its outcome. */
  protected final <T> void track(
      CompletableFuture<T> call, BiConsumer<@Nullable T, @Nullable Throwable> then) {
    inFlight++;
    var _ =
        call.whenComplete((result, failure) -> {
          inFlight--;
          then.accept(result, failure);
        });
  }

  /**
   * Passes a liveness check if the group has served a call, and otherwise retries after a delay.
   */
  protected final void continueLivenessCheck(boolean served, long retryNanos) {
    recovered |= checkingLiveness && served;
    if (checkingLiveness && !recovered) {
      world.after(retryNanos, this::sendNextCall);
    }
  }

  private void sendNextCall() {
    boolean probe = checkingLiveness && !recovered;
    if (stopped && !probe) {
      return;
    }
    if (probe || !profile.isQuiet()) {
      ReplicatedLog log = connect();
      if (session == null) {
        openSession(log);
      } else if (probe || inFlight < options.inFlightMax()) {
        call(session, probe);
      }
    }
    if (!probe) {
      start();
    }
  }

  private void openSession(ReplicatedLog log) {
    if (opening) {
      return;
    }
    opening = true;
    long calledNanos = world.now();
    Order order = random.chance(options.orderedRate()) ? Order.SUBMISSION : Order.NONE;
    var _ =
        log.openSession(new SessionOptions(order, options.sessionExpiry()))
            .whenComplete((opened, _) -> {
              opening = false;
              if (opened != null) {
                world.coverage().hit("session.opened");
                session = opened;
                onOpened(opened, order, calledNanos);
              }
              continueLivenessCheck(false, OPEN_RETRY_NANOS);
            });
  }

  /** Returns the exception with which a call has failed, without the wrappers of its future. */
  protected static Throwable unwrap(@Nullable Throwable failure) {
    Throwable cause = Objects.requireNonNull(failure);
    while (cause instanceof CompletionException && cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause;
  }

  static Outcome outcomeOf(Throwable failure) {
    return unwrap(failure) instanceof ConsensusException known
        ? known.outcome()
        : Outcome.INDETERMINATE;
  }
}
