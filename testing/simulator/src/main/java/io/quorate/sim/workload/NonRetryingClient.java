// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.workload;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.core.log.CommandKind;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.SubmitRequest;
import io.quorate.core.protocol.Refusal;
import io.quorate.sim.cluster.SimCluster;
import org.jspecify.annotations.Nullable;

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
    Reply reply = begin(command.id(), command, key);
    cluster.gateway(NAME, replica).submit(SubmitRequest.of(CommandKind.PLAIN, bytes), reply, 0);
  }

  void get(NodeId replica, int key) {
    Reply reply = begin(nextId(), null, key);
    cluster
        .gateway(NAME, replica)
        .read(ReadConsistency.LINEARIZABLE, SimKvStateMachine.queryOf(key), reply, 0);
  }

  private long nextId() {
    return (NUMBER << 32) | ++serial;
  }

  private Reply begin(long id, @Nullable KvCommand command, int key) {
    ReadConsistency consistency = command == null ? ReadConsistency.LINEARIZABLE : null;
    long now = cluster.world().now();
    ClientOperation operation =
        new ClientOperation(
            NAME, id, command, consistency, key, 0, false, serial, now, ledger.knownIndex());
    ledger.onInvoke(operation);
    return new Reply(ledger, operation);
  }

  private record Reply(Ledger ledger, ClientOperation operation) implements Gateway.ReplySink {
    @Override
    public void done(long tag, long index, long epoch, byte[] result) {
      KvAnswer answer = KvAnswer.decode(result);
      ledger.onSuccess(operation, operation.command == null ? answer.index() : index, answer);
    }

    @Override
    public void refused(long tag, Refusal refusal) {
      ledger.onFailure(operation, refusal.code().outcome(), refusal.code().name());
    }

    @Override
    public void flush() {}
  }
}
