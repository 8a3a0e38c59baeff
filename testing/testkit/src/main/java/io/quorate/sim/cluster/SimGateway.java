// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.core.client.ClientHistoryCheck.Need;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.SubmitRequest;
import io.quorate.core.protocol.AdminCommand;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Turns the calls of a client into requests for the simulated network. */
abstract class SimGateway implements Gateway {
  /** A call to a replica. The response is sent to the given sink with the given tag. */
  interface RemoteCall {
    void invoke(Gateway handler, ReplySink sink, long tag);
  }

  /** A call in transit. Only commands have an attempt, and only {@link #ask} has a subject. */
  record Request(
      long sizeBytes,
      @Nullable BiFunction<String, NodeId, CommandObserver.Attempt> attempt,
      @Nullable Subject subject,
      Need need,
      RemoteCall call) {}

  abstract void send(Request request, ReplySink sink, long tag);

  @Override
  public void submit(SubmitRequest command, ReplySink sink, long tag) {
    SubmitRequest copy = command.copy();
    RemoteCall call = (to, reply, id) -> to.submit(copy, reply, id);
    BiFunction<String, NodeId, CommandObserver.Attempt> attempt =
        (client, replica) ->
            new CommandObserver.Attempt(
                client, replica, copy.kind(), copy.sequence(), copy.buffer());
    send(new Request(64L + copy.length(), attempt, null, Need.LATEST_STATE, call), sink, tag);
  }

  @Override
  public void read(ReadConsistency consistency, byte[] query, ReplySink sink, long tag) {
    RemoteCall call = (to, reply, id) -> to.read(consistency, query, reply, id);
    send(new Request(32L + query.length, null, null, Need.ofRead(consistency), call), sink, tag);
  }

  @Override
  public void ask(Subject subject, byte[] question, ReplySink sink, long tag) {
    RemoteCall call = (to, reply, id) -> to.ask(subject, question, reply, id);
    send(
        new Request(32L + question.length, null, subject, Need.ofSubject(subject), call),
        sink,
        tag);
  }

  @Override
  public void admin(AdminCommand command, ReplySink sink, long tag) {
    RemoteCall call = (to, reply, id) -> to.admin(command, reply, id);
    send(new Request(32, null, null, Need.SAME_GROUP, call), sink, tag);
  }

  @Override
  public void flush() {}
}
