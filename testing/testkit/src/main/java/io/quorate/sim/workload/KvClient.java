// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.workload;

import io.quorate.api.ReadConsistency;
import io.quorate.api.ReplicatedLog;
import io.quorate.api.Session;
import io.quorate.api.SessionOptions;
import io.quorate.core.client.ClientOptions;
import io.quorate.sim.workload.ClientOperation.Status;
import io.quorate.sim.workload.KvCommand.Op;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A client driven by a scenario. Its operations are recorded in the {@link Ledger}, which checks
 * every response.
 */
public final class KvClient {
  /** Client options with a timeout that is longer than the faults in a scenario. */
  public static final ClientOptions PATIENT =
      new ClientOptions(
          Duration.ofSeconds(60),
          Duration.ofMillis(500),
          Duration.ofMillis(5),
          Duration.ofMillis(100),
          1024);

  private final int number;
  private final Ledger ledger;
  private final ReplicatedLog log;
  private final CompletableFuture<Session> session;
  private long serial;

  /**
   * Creates a client that sends its requests through the given log, and starts opening a session.
   */
  public KvClient(int number, ReplicatedLog log, Ledger ledger, SessionOptions options) {

    this.number = number;
    this.ledger = ledger;
    this.log = log;
    this.session = log.openSession(options);
  }

  /** A handle to an operation and its outcome. */
  public static final class Pending {
    private final ClientOperation operation;

    private Pending(ClientOperation operation) {
      this.operation = operation;
    }

    /** Returns true if the operation has completed, successfully or not. */
    public boolean isDone() {
      return operation.status != Status.OPEN;
    }

    /** Returns true if the operation took effect and its result is known. */
    public boolean succeeded() {
      return operation.status == Status.DONE;
    }

    /** Returns true if it is unknown whether the operation took effect. */
    public boolean isIndeterminate() {
      return operation.status == Status.UNKNOWN;
    }

    /** Returns true if the operation was refused and is known to have had no effect. */
    public boolean isRefused() {
      return operation.status == Status.REFUSED;
    }

    /** Returns the value read, or the previous value for a put, or 0 if absent or unknown. */
    public long value() {
      KvAnswer answer = operation.response;
      return answer == null ? 0 : answer.value();
    }

    @Override
    public String toString() {
      return operation.toString();
    }
  }

  /** Puts a value under a key. */
  public Pending put(int key, long value) {
    return write(Op.PUT, key, value, 0);
  }

  /** Adds to a value. This operation is not idempotent. */
  public Pending add(int key, long amount) {
    return write(Op.ADD, key, amount, 0);
  }

  /** Puts a value with {@code padding} extra bytes, to fill the log. */
  public Pending putLarge(int key, long value, int padding) {
    return write(Op.PUT, key, value, padding);
  }

  /** Schedules a timer, replacing any timer with the same name. */
  public Pending schedule(int timer, Duration after) {
    return write(commandWith(EffectChain.timer(timer, Math.toIntExact(after.toMillis()))));
  }

  /** Emits an effect with the given ordering key. */
  public Pending emit(int orderingKey) {
    return write(commandWith(EffectChain.effect(orderingKey)));
  }

  private KvCommand commandWith(EffectChain chain) {
    return new KvCommand(Op.PUT, nextId(), true, 0, serial, 0, 0, chain);
  }

  /** Reads a key. */
  public Pending get(int key) {
    return get(key, ReadConsistency.LINEARIZABLE);
  }

  /** Reads a key with the given consistency. */
  public Pending get(int key, ReadConsistency consistency) {
    ClientOperation operation = ledger.onRead("c" + number, nextId(), key, consistency);
    var _ =
        log.read(SimKvStateMachine.queryOf(key), consistency)
            .whenComplete((result, failure) -> ledger.onReadComplete(operation, result, failure));
    return new Pending(operation);
  }

  Pending write(Op op, int key, long value, int padding) {
    return write(new KvCommand(op, nextId(), true, key, value, 0, padding));
  }

  private Pending write(KvCommand command) {
    ClientOperation operation = ledger.onSubmit("c" + number, command);
    if (session.isDone() && !session.isCompletedExceptionally()) {
      operation.orderedSession = session.join().id();
    }
    var _ =
        session
            .thenCompose(open -> open.submit(command.encode()))
            .whenComplete((receipt, failure) -> ledger.onComplete(operation, receipt, failure));
    return new Pending(operation);
  }

  private long nextId() {
    return ((long) number << 32) | ++serial;
  }
}
