// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.client;

import io.quorate.api.error.Closed;
import io.quorate.api.error.ConsensusException;
import io.quorate.api.error.Halted;
import io.quorate.api.error.Indeterminate;
import io.quorate.api.error.NotLeader;
import io.quorate.api.error.Overloaded;
import io.quorate.core.client.ClientErrorMapper;
import io.quorate.core.client.ClientOptions;
import io.quorate.core.client.ResponseFuture;
import io.quorate.core.group.GroupView;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.ReplyUtils;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.Refusal;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/** Sends administrative requests to one replica and returns the responses as futures. */
public final class AdminRequestSender {
  private final Gateway gateway;

  public AdminRequestSender(Gateway gateway) {
    this.gateway = gateway;
  }

  /** Returns the latest committed membership known to this replica. */
  public CompletableFuture<GroupView> members() {
    return query(Gateway.Subject.MEMBERS, new byte[0]).thenApply(GroupView::decode);
  }

  /** Sends a request directly to this replica, even if it is not the leader. */
  public CompletableFuture<byte[]> query(Gateway.Subject subject, byte[] payload) {
    return send(sink -> gateway.ask(subject, payload, sink, 0), result -> result);
  }

  @SuppressWarnings("NullAway") // A Void future completes with null.
  public CompletableFuture<Void> call(AdminCommand command) {
    return send(sink -> gateway.admin(command, sink, 0), result -> null);
  }

  /** Sends a request whose response arrives on the given sink. */
  public <T> CompletableFuture<T> send(
      Consumer<Gateway.ReplySink> request, Function<byte[], T> decode) {
    ResponseFuture<T> response = new ResponseFuture<>(ClientOptions.DEFAULT.callbacks());
    request.accept(
        ReplyUtils.sink(
            result -> response.setResult(decode.apply(result)),
            refusal -> response.setFailure(toException(refusal))));
    gateway.flush();
    return response;
  }

  private static ConsensusException toException(Refusal refusal) {
    String text = refusal.text();
    return switch (refusal.code()) {
      case NOT_LEADER, NOT_COMMITTED, EPOCH_OVER -> new NotLeader(text, refusal.leader());
      case OVERLOADED, DISK_FULL, OUT_OF_ORDER, WINDOW_FULL, SESSION_LIMIT ->
          new Overloaded(text, Duration.ofMillis(100));
      case HALTED -> new Halted(text);
      case CLOSED -> new Closed(text);
      case INDETERMINATE -> new Indeterminate(text);
      case COMMAND_FAILED,
          RESULT_DROPPED,
          STALE_SEQUENCE,
          TOO_LARGE,
          SESSION_EXPIRED,
          NOT_READY,
          SWITCHING,
          ROLLED_BACK,
          UNSUPPORTED,
          NOT_AUTHORIZED,
          MALFORMED_COMMAND,
          VERSION_NOT_ACTIVE ->
          ClientErrorMapper.readRefused(refusal);
    };
  }
}
