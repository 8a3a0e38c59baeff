// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.api.ReadConsistency;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.log.CommandKind;
import io.quorate.core.port.Gateway;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.session.Nonce;
import org.jspecify.annotations.Nullable;

/** A gateway that refuses every call without sending it. */
record RefusingGateway(Refusal refusal) implements Gateway {
  @Override
  public void submit(
      GroupIdentity openedIn,
      @Nullable Nonce nonce,
      CommandKind kind,
      long session,
      long sequence,
      long acknowledgedBelow,
      byte[] payload,
      int offset,
      int payloadBytes,
      ReplySink sink,
      long tag) {
    refuse(sink, tag);
  }

  @Override
  public void read(ReadConsistency consistency, byte[] query, ReplySink sink, long tag) {
    refuse(sink, tag);
  }

  @Override
  public void ask(Subject subject, byte[] question, ReplySink sink, long tag) {
    refuse(sink, tag);
  }

  @Override
  public void admin(AdminCommand command, ReplySink sink, long tag) {
    refuse(sink, tag);
  }

  @Override
  public void flush() {}

  private void refuse(ReplySink sink, long tag) {
    sink.refused(tag, refusal);
    sink.flush();
  }
}
