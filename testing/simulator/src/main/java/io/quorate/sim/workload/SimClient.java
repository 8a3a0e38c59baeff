// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.workload;

import io.quorate.api.ReadConsistency;
import io.quorate.api.Receipt;
import io.quorate.api.ReplicatedLog;
import io.quorate.api.Session;
import io.quorate.api.SessionOptions;
import io.quorate.api.SessionOptions.Order;
import io.quorate.api.error.Closed;
import io.quorate.api.error.ConsensusException;
import io.quorate.api.error.ConsensusException.Outcome;
import io.quorate.api.error.SessionExpired;
import io.quorate.sim.cluster.SimClientPlatform;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A simulated user of the client library. It issues random calls with think time between them, and
 * records the responses. Calls and callbacks run on the event queue.
 */
final class SimClient {
  /** Fraction of commands that use timers or effects. */
  private static final double EFFECT_CHAIN_RATE = 0.15;

  /** The fraction of session commands that are submitted with a ticket, if tickets are enabled. */
  private static final double TICKET_RATE = 0.15;

  private static final double EPOCH_RATE = 0.1;

  private final World world;
  private final String name;
  private final int number;
  private final ReplicatedLog log;
  private final SimClientPlatform platform;
  private final Ledger ledger;
  private final WorkloadOptions options;
  private final LoadProfile profile;
  private final SimRandom random;
  private final @Nullable TimerAndEffectChecker effectChecker;
  private final SimRandom effectRandom;
  private final @Nullable ResubmittingClient standby;
  private final SimRandom callRandom;
  private final List<Session> dropped = new ArrayList<>();
  private @Nullable Session session;
  private boolean opening;

  /** A lower bound on the time of the last session activity that the group has recorded. */
  private long lastActivityNanos;

  private boolean ordered;
  private long serial;
  private long ordinal;
  private int inFlight;
  private long lastIndex;
  private long lastEpoch;
  private long lastSeen;
  private boolean stopped;
  private boolean checkingLiveness;
  private boolean recovered;

  SimClient(
      World world,
      int number,
      ReplicatedLog log,
      SimClientPlatform platform,
      Ledger ledger,
      WorkloadOptions options,
      LoadProfile profile,
      @Nullable TimerAndEffectChecker effectChecker,
      @Nullable ResubmittingClient standby) {
    this.world = world;
    this.name = "c" + number;
    this.number = number;
    this.log = log;
    this.platform = platform;
    this.ledger = ledger;
    this.options = options;
    this.profile = profile;
    this.random = world.random("workload/" + name);
    this.effectChecker = effectChecker;
    this.effectRandom = world.random("errands/" + name);
    this.standby = standby;
    this.callRandom = world.random("advanced/" + name);
  }

  void start() {
    scheduleNextCall();
  }

  /** Stops issuing new calls, including the keep-alives of the sessions that it has dropped. */
  void stop() {
    stopped = true;
    dropped.forEach(platform::collect);
    dropped.clear();
  }

  /** Checks liveness by submitting commands until one is acknowledged. */
  void startLivenessCheck() {
    checkingLiveness = true;
    recovered = false;
    sendNextCall();
  }

  /** Returns true if {@link #startLivenessCheck} has succeeded. */
  boolean hasRecovered() {
    return recovered;
  }

  /** Returns the number of pending calls. */
  int inFlight() {
    return inFlight;
  }

  private void scheduleNextCall() {
    world.after(1_000 + random.exponential(options.thinkMeanNanos()), this::sendNextCall);
  }

  private void sendNextCall() {
    boolean probe = checkingLiveness && !recovered;
    if (stopped && !probe) {
      return;
    }
    if (profile.isQuiet() && !probe) {
      scheduleNextCall();
      return;
    }
    if (session == null) {
      openSession();
    } else if (probe || inFlight < options.inFlightMax()) {
      if (!probe && random.chance(options.sessionEndRate())) {
        endSession();
      } else if (!probe && random.chance(options.readRate())) {
        read();
      } else if (!probe && random.chance(options.plainRate())) {
        submitIdempotent();
      } else if (!probe && options.advanced() && lastEpoch > 0 && callRandom.chance(EPOCH_RATE)) {
        submitWithEpoch();
      } else {
        write(session, probe);
      }
    }
    if (!probe) {
      scheduleNextCall();
    }
  }

  private void openSession() {
    if (opening) {
      return;
    }
    opening = true;
    long calledNanos = world.now();
    ordered = random.chance(options.orderedRate());
    SessionOptions wanted =
        new SessionOptions(ordered ? Order.SUBMISSION : Order.NONE, options.sessionExpiry());
    log.openSession(wanted)
        .whenComplete((opened, failure) -> {
          opening = false;
          if (opened != null) {
            world.coverage().hit("session.opened");
            session = opened;
            lastActivityNanos = calledNanos;
          }
          if (checkingLiveness && !recovered) {
            world.after(20_000_000, this::sendNextCall);
          }
        });
  }

  private void endSession() {
    world.coverage().hit("session.ended");
    Session ended = session;
    session = null;
    if (ended != null && random.chance(0.7)) {
      ended.close();
    } else if (ended != null) {
      dropped.add(ended);
    }
  }

  private long nextId() {
    return ((long) number << 32) | ++serial;
  }

  private KvCommand randomCommandWithEffectChain(long id) {
    KvCommand command = randomCommand(id);
    boolean more =
        effectChecker != null
            && effectRandom.chance(EFFECT_CHAIN_RATE)
            && effectChecker.hasCapacity();
    if (effectChecker != null && command.op() == KvCommand.Op.FAIL) {
      return command.with(EffectChain.singleStep(id));
    }
    return more ? command.with(EffectChain.random(effectRandom)) : command;
  }

  private KvCommand randomCommand(long id) {
    int key = random.below(options.keys());
    int padding = options.paddingMax() == 0 ? 0 : random.below(options.paddingMax());
    long value = id & 0xffff_ffffL | (long) number << 40;
    int roll = random.below(100);
    if (roll < 45) {
      return new KvCommand(KvCommand.Op.PUT, id, true, key, value, 0, padding);
    }
    if (roll < 55) {
      return new KvCommand(KvCommand.Op.GET, id, true, key, 0, 0, padding);
    }
    if (roll < 75) {
      return new KvCommand(KvCommand.Op.ADD, id, true, key, 1, 0, padding);
    }
    if (roll < 98) {
      long expected = random.chance(0.3) ? 0 : lastSeen;
      return new KvCommand(KvCommand.Op.CAS, id, true, key, expected, value, padding);
    }
    return new KvCommand(KvCommand.Op.FAIL, id, true, key, 0, 0, padding);
  }

  private void write(Session activeSession, boolean probe) {
    long id = nextId();
    KvCommand command =
        probe
            ? new KvCommand(KvCommand.Op.PUT, id, true, 0, id, 0, 0)
            : randomCommandWithEffectChain(id);
    ClientOperation operation =
        new ClientOperation(
            name,
            id,
            command,
            null,
            command.key(),
            activeSession.id(),
            ordered,
            ++ordinal,
            world.now(),
            ledger.knownIndex());
    ledger.onInvoke(operation);
    inFlight++;
    ResubmittingClient standbyClient = standby;
    CompletableFuture<Receipt> answer =
        standbyClient != null && !probe && callRandom.chance(TICKET_RATE)
            ? activeSession.submitRepeatable(
                command.encode(), ticket -> standbyClient.scheduleResubmit(operation, ticket))
            : activeSession.submit(command.encode());
    answer.whenComplete(
        (receipt, failure) -> onWritten(operation, activeSession, receipt, failure));
  }

  private void onWritten(
      ClientOperation operation,
      Session activeSession,
      @Nullable Receipt receipt,
      @Nullable Throwable failure) {
    inFlight--;
    if (receipt != null) {
      KvAnswer answer = KvAnswer.decode(receipt.result());
      lastSeen = answer.value();
      lastIndex = Math.max(lastIndex, receipt.index());
      lastEpoch = receipt.epoch();
      ledger.onSuccess(operation, receipt.index(), answer);
      recovered |= checkingLiveness;
      if (activeSession.equals(session)) {
        lastActivityNanos = Math.max(lastActivityNanos, operation.calledNanos);
      }
    } else {
      ConsensusException error = unwrap(failure);
      ledger.onFailure(operation, error.outcome(), error.getClass().getSimpleName());
      if (error instanceof Closed && activeSession.equals(session)) {
        world.fail("the session of " + name + " ended by itself: " + error.getMessage());
      }
      if (error instanceof SessionExpired
          || (error.outcome() == Outcome.INDETERMINATE && random.chance(0.3))) {
        if (activeSession.equals(session)) {
          checkPrematureExpiry(error);
          dropped.add(activeSession);
          session = null;
        }
      }
    }
    if (checkingLiveness && !recovered) {
      world.after(5_000_000, this::sendNextCall);
    }
  }

  /**
   * Fails the run if a session expired after less than half of its timeout. The margin is needed
   * because consensus time runs faster than real time while it catches up after an outage.
   */
  private void checkPrematureExpiry(ConsensusException error) {
    long silentNanos = world.now() - lastActivityNanos;
    if (error instanceof SessionExpired && silentNanos < options.sessionExpiry().toNanos() / 2) {
      world.fail(
          name
              + " lost its session after "
              + silentNanos / 1_000_000
              + " ms of inactivity, although the session timeout is "
              + options.sessionExpiry().toMillis()
              + " ms");
    }
  }

  private void submitIdempotent() {
    long id = nextId();
    KvCommand command =
        new KvCommand(KvCommand.Op.PUT, id, false, 1_000 + random.below(options.keys()), id, 0, 0);
    submitWithoutSession(command, log::submitIdempotent);
  }

  /**
   * Submits a command that is valid only in the epoch in which this client's last command was
   * applied. That epoch may already have ended.
   */
  private void submitWithEpoch() {
    world.coverage().hit("submitted.under an epoch");
    long id = nextId();
    long epoch = lastEpoch;
    int key = callRandom.below(options.keys());
    submitWithoutSession(
        new KvCommand(KvCommand.Op.PUT, id, true, key, id, epoch, 0),
        bytes -> log.submitAs(epoch, bytes));
  }

  private void submitWithoutSession(
      KvCommand command, Function<byte[], CompletableFuture<Receipt>> submit) {
    ClientOperation operation =
        new ClientOperation(
            name,
            command.id(),
            command,
            null,
            command.key(),
            0,
            false,
            0,
            world.now(),
            ledger.knownIndex());
    ledger.onInvoke(operation);
    inFlight++;
    submit
        .apply(command.encode())
        .whenComplete((receipt, failure) -> {
          inFlight--;
          ledger.onCommandComplete(operation, receipt, failure);
        });
  }

  private void read() {
    int key = random.below(options.keys());
    ClientOperation operation =
        new ClientOperation(
            name,
            nextId(),
            null,
            randomConsistency(),
            key,
            0,
            false,
            0,
            world.now(),
            ledger.knownIndex());
    ReadConsistency consistency = operation.consistency;
    ledger.onInvoke(operation);
    inFlight++;
    CompletableFuture<byte[]> answer =
        log.read(
            SimKvStateMachine.queryOf(key),
            consistency == null ? ReadConsistency.LINEARIZABLE : consistency);
    answer.whenComplete((bytes, failure) -> {
      inFlight--;
      if (bytes != null) {
        KvAnswer decoded = KvAnswer.decode(bytes);
        lastSeen = decoded.value();
        ledger.onSuccess(operation, decoded.index(), decoded);
      } else {
        ConsensusException error = unwrap(failure);
        ledger.onFailure(operation, error.outcome(), error.getClass().getSimpleName());
      }
    });
  }

  private ReadConsistency randomConsistency() {
    int roll = random.below(100);
    if (roll < 60) {
      return ReadConsistency.LINEARIZABLE;
    }
    if (roll < 75) {
      return ReadConsistency.local(random.chance(0.5) ? lastIndex : 0);
    }
    if (roll < 90 || !options.leaseReads()) {
      return ReadConsistency.bounded(Duration.ofMillis(random.between(50, 5_000)));
    }
    return ReadConsistency.LEASE;
  }

  static ConsensusException unwrap(@Nullable Throwable failure) {
    Throwable cause = failure;
    while (cause instanceof CompletionException && cause.getCause() != null) {
      cause = cause.getCause();
    }
    if (cause instanceof ConsensusException known) {
      return known;
    }
    throw new IllegalStateException("a request failed with an unexpected exception", cause);
  }
}
