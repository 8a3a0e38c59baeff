// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.core.group.GroupIdentity;
import io.quorate.core.log.CommandKind;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.port.SubmitRequest;
import io.quorate.core.session.KeepAliveCommand;
import io.quorate.core.session.Nonce;

/**
 * Identifies a session in requests. The id alone is ambiguous, because other groups use the same
 * ids, and so does this group after a rollback.
 */
public record SessionRef(GroupIdentity group, long id, Nonce nonce) {
  void submit(
      Gateway to, long sequence, long acknowledgedBelow, byte[] command, ReplySink sink, long tag) {
    to.submit(
        new SubmitRequest(
            group,
            nonce,
            CommandKind.SESSION,
            id,
            sequence,
            acknowledgedBelow,
            command,
            0,
            command.length),
        sink,
        tag);
  }

  RetryingCall.Request keepAliveRequest() {
    return request(CommandKind.KEEP_ALIVE, 0, KeepAliveCommand.encode(new long[] {id}, 1));
  }

  RetryingCall.Request closeRequest() {
    return request(CommandKind.CLOSE_SESSION, id, new byte[0]);
  }

  private RetryingCall.Request request(CommandKind kind, long session, byte[] payload) {
    var command = new SubmitRequest(group, nonce, kind, session, 0, 0, payload, 0, payload.length);
    return (gateway, sink, tag) -> gateway.submit(command, sink, tag);
  }
}
