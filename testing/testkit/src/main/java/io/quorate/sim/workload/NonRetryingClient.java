// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.workload;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.core.log.CommandKind;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.port.ReplyUtils;
import io.quorate.core.port.SubmitRequest;
import io.quorate.sim.cluster.SimCluster;

/**
 * Sends each request once, to a replica that the script chooses. It opens no session, so a write
 * adds exactly one command to the log.
 */
final class NonRetryingClient {
  private static final String NAME = "c0";

  /**
   * The client number used in operation IDs. It is high enough not to collide with other clients.
   */
  private static final long NUMBER = 9_999;

  private final SimCluster cluster;
  private final Ledger ledger;
  private long serial;

  NonRetryingClient(SimCluster cluster, Ledger ledger) {
    this.cluster = cluster;
    this.ledger = ledger;
  }

  void write(NodeId replica, KvCommand.Op op, int key, long value) {
    KvCommand command = new KvCommand(op, nextId(), true, key, value, 0, 0);
    byte[] bytes = command.encode();
    ReplySink reply = replyTo(ledger.onSubmit(NAME, command));
    cluster.gateway(NAME, replica).submit(SubmitRequest.of(CommandKind.PLAIN, bytes), reply, 0);
  }

  void get(NodeId replica, int key) {
    ReplySink reply = replyTo(ledger.onRead(NAME, nextId(), key, ReadConsistency.LINEARIZABLE));
    cluster
        .gateway(NAME, replica)
        .read(ReadConsistency.LINEARIZABLE, SimKvStateMachine.queryOf(key), reply, 0);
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
