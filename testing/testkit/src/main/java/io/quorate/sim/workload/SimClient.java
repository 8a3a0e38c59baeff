// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.workload;

import io.quorate.api.ReadConsistency;
import io.quorate.api.Receipt;
import io.quorate.api.ReplicatedLog;
import io.quorate.api.Session;
import io.quorate.api.SessionOptions.Order;
import io.quorate.api.error.Closed;
import io.quorate.api.error.ConsensusException.Outcome;
import io.quorate.api.error.SessionExpired;
import io.quorate.sim.cluster.SimClientPlatform;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.world.SimRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Makes random calls to the key-value store, and records the responses in the {@link Ledger}. */
final class SimClient extends WorkloadClient {
  /** Fraction of commands that use timers or effects. */
  private static final double EFFECT_CHAIN_RATE = 0.15;

  /** The fraction of session commands that are submitted with a ticket, if tickets are enabled. */
  private static final double TICKET_RATE = 0.15;

  private static final double EPOCH_RATE = 0.1;

  private final ReplicatedLog log;
  private final SimClientPlatform platform;
  private final Ledger ledger;

  private final @Nullable TimerAndEffectChecker effectChecker;
  private final SimRandom effectRandom;
  private final @Nullable ResubmittingClient standby;
  private final SimRandom callRandom;
  private final List<Session> dropped = new ArrayList<>();

  /** A lower bound on the time of the last session activity that the group has recorded. */
  private long lastActivityNanos;

  private boolean ordered;
  private long serial;

  private long lastIndex;
  private long lastEpoch;
  private long lastSeen;

  SimClient(
      KvWorkload workload, int number, SimCluster cluster, @Nullable ResubmittingClient standby) {
    super(workload, number);
    this.log = cluster.client(name, options.client());
    this.platform = cluster.clientPlatform();
    this.ledger = workload.ledger();
    this.effectChecker = workload.effectChecker();
    this.effectRandom = world.random("errands/" + name);
    this.standby = standby;
    this.callRandom = world.random("advanced/" + name);
  }

  /** Stops issuing new calls, including the keep-alives of the sessions that it has dropped. */
  @Override
  public void stop() {
    super.stop();

    dropped.forEach(platform::collect);
    dropped.clear();
  }

  @Override
  protected ReplicatedLog connect() {
    return log;
  }

  @Override
  protected void call(Session open, boolean probe) {
    if (probe) {
      long id = nextId();
      write(open, new KvCommand(KvCommand.Op.PUT, id, true, 0, id, 0, 0), null);
    } else if (random.chance(options.sessionEndRate())) {
      endSession(open);
    } else if (random.chance(options.readRate())) {
      read();
    } else if (random.chance(options.plainRate())) {
      submitIdempotent();
    } else if (options.advanced() && lastEpoch > 0 && callRandom.chance(EPOCH_RATE)) {
      submitWithEpoch();
    } else {
      write(open, randomCommandWithEffectChain(nextId()), standby);
    }
  }

  @Override
  protected void onOpened(Session opened, Order order, long calledNanos) {
    ordered = order == Order.SUBMISSION;
    lastActivityNanos = calledNanos;
  }

  private void endSession(Session ended) {
    world.coverage().hit("session.ended");
    session = null;
    if (random.chance(0.7)) {
      ended.close();
    } else {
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

  private void write(Session open, KvCommand command, @Nullable ResubmittingClient ticketHolder) {
    ClientOperation operation = ledger.onSubmit(name, command);
    operation.orderedSession = ordered ? open.id() : 0;
    track(
        ticketHolder != null && callRandom.chance(TICKET_RATE)
            ? open.submitRepeatable(
                command.encode(), ticket -> ticketHolder.scheduleResubmit(operation, ticket))
            : open.submit(command.encode()),
        (receipt, failure) -> onWritten(operation, open, receipt, failure));
  }

  private void onWritten(
      ClientOperation operation,
      Session open,
      @Nullable Receipt receipt,
      @Nullable Throwable failure) {
    ledger.onComplete(operation, receipt, failure);
    if (receipt != null) {
      lastSeen = KvAnswer.decode(receipt.result()).value();
      lastIndex = Math.max(lastIndex, receipt.index());
      lastEpoch = receipt.epoch();
      if (open.equals(session)) {
        lastActivityNanos = Math.max(lastActivityNanos, operation.calledNanos);
      }
    } else {
      Throwable error = unwrap(failure);
      if (error instanceof Closed && open.equals(session)) {
        world.fail("the session of " + name + " ended by itself: " + error.getMessage());
      }
      boolean drops =
          error instanceof SessionExpired
              || (outcomeOf(error) == Outcome.INDETERMINATE && random.chance(0.3));
      if (drops && open.equals(session)) {
        checkPrematureExpiry(error);
        dropped.add(open);
        session = null;
      }
    }
    continueLivenessCheck(receipt != null, 5_000_000);
  }

  /**
   * Fails the run if a session expired after less than half of its timeout. The margin is needed
   * because consensus time runs faster than real time while it catches up after an outage.
   */
  private void checkPrematureExpiry(Throwable error) {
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
    ClientOperation operation = ledger.onSubmit(name, command);
    track(
        submit.apply(command.encode()),
        (receipt, failure) -> ledger.onComplete(operation, receipt, failure));
  }

  private void read() {
    int key = random.below(options.keys());
    ReadConsistency consistency = randomConsistency();
    ClientOperation operation = ledger.onRead(name, nextId(), key, consistency);
    track(
        log.read(SimKvStateMachine.queryOf(key), consistency),
        (result, failure) -> {
          ledger.onReadComplete(operation, result, failure);
          if (result != null) {
            lastSeen = KvAnswer.decode(result).value();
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
}
