// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.core.group.GroupIdentity;
import io.quorate.core.log.CommandKind;
import io.quorate.core.port.Gateway;
import io.quorate.core.session.Nonce;
import org.jspecify.annotations.Nullable;

/** A gateway that checks or forwards all that a client knows about its session. */
public interface SessionGateway extends Gateway {
  @Override
  default void submit(
      CommandKind kind,
      long session,
      long sequence,
      long acknowledgedBelow,
      byte[] payload,
      int offset,
      int bytes,
      ReplySink sink,
      long tag) {
    GroupIdentity unknown = GroupIdentity.UNKNOWN;
    submit(unknown, kind, session, sequence, acknowledgedBelow, payload, offset, bytes, sink, tag);
  }

  @Override
  default void submit(
      GroupIdentity openedIn,
      CommandKind kind,
      long session,
      long sequence,
      long acknowledgedBelow,
      byte[] payload,
      int offset,
      int bytes,
      ReplySink sink,
      long tag) {
    submit(
        openedIn,
        null,
        kind,
        session,
        sequence,
        acknowledgedBelow,
        payload,
        offset,
        bytes,
        sink,
        tag);
  }

  @Override
  void submit(
      GroupIdentity openedIn,
      @Nullable Nonce nonce,
      CommandKind kind,
      long session,
      long sequence,
      long acknowledgedBelow,
      byte[] payload,
      int offset,
      int bytes,
      ReplySink sink,
      long tag);
}
