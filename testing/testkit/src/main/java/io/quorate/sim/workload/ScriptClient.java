// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.workload;

import io.quorate.api.ReadConsistency;
import io.quorate.api.SessionOptions;
import io.quorate.core.log.CommandKind;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.port.ReplyUtils;
import io.quorate.core.port.SubmitRequest;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimNode;
import org.jspecify.annotations.Nullable;

/**
 * Makes the calls of a script, which all use one key. A call without a replica uses a session and
 * is retried. A call to a replica is sent once, so that it adds exactly one command to the log.
 */
public final class ScriptClient {
  static final int KEY = 99;
  private static final String NAME = "c0";

  /** The client number in the IDs of calls to a replica. No other client has it. */
  private static final long NUMBER = 9_999;

  private final SimCluster cluster;
  private final Ledger ledger;
  private @Nullable KvClient retrying;
  private long serial;

  ScriptClient(SimCluster cluster, Ledger ledger) {
    this.cluster = cluster;
    this.ledger = ledger;
  }

  /** Writes a value. */
  public void put(@Nullable SimNode replica, long value) {
    write(replica, KvCommand.Op.PUT, value);
  }

  /** Adds 1 to the value. */
  public void increment(@Nullable SimNode replica) {
    write(replica, KvCommand.Op.ADD, 1);
  }

  /** Sends a linearizable read. */
  public void read(@Nullable SimNode replica) {
    if (replica == null) {
      retrying().get(KEY);
      return;
    }
    ReplySink reply = replyTo(ledger.onRead(NAME, nextId(), KEY, ReadConsistency.LINEARIZABLE));
    gateway(replica).read(ReadConsistency.LINEARIZABLE, SimKvStateMachine.queryOf(KEY), reply, 0);
  }

  private void write(@Nullable SimNode replica, KvCommand.Op op, long value) {
    if (replica == null) {
      retrying().write(op, KEY, value, 0);
      return;
    }
    KvCommand command = new KvCommand(op, nextId(), true, KEY, value, 0, 0);
    ReplySink reply = replyTo(ledger.onSubmit(NAME, command));
    gateway(replica).submit(SubmitRequest.of(CommandKind.PLAIN, command.encode()), reply, 0);
  }

  /** Creates the client on first use, so that it does not affect the run before then. */
  private KvClient retrying() {
    if (retrying == null) {
      retrying =
          new KvClient(0, cluster.client(NAME, KvClient.PATIENT), ledger, SessionOptions.DEFAULT);
    }
    return retrying;
  }

  private Gateway gateway(SimNode replica) {
    return cluster.gateway(NAME, replica.id());
  }

  private long nextId() {
    return (NUMBER << 32) | ++serial;
  }

  private ReplySink replyTo(ClientOperation operation) {
    return ReplyUtils.sink(
        result -> ledger.onSuccess(operation, KvAnswer.decode(result).index(), result),
        refusal -> ledger.onFailure(operation, refusal.code().outcome(), refusal.code().name()));
  }
}
