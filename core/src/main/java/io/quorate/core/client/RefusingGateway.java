// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.api.ReadConsistency;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.ReplyUtils;
import io.quorate.core.port.SubmitRequest;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.Refusal;

/** A gateway that refuses every call without sending it. */
record RefusingGateway(Refusal refusal) implements Gateway {
  @Override
  public void submit(SubmitRequest command, ReplySink sink, long tag) {
    ReplyUtils.reject(sink, tag, refusal);
  }

  @Override
  public void read(ReadConsistency consistency, byte[] query, ReplySink sink, long tag) {
    ReplyUtils.reject(sink, tag, refusal);
  }

  @Override
  public void ask(Subject subject, byte[] question, ReplySink sink, long tag) {
    ReplyUtils.reject(sink, tag, refusal);
  }

  @Override
  public void admin(AdminCommand command, ReplySink sink, long tag) {
    ReplyUtils.reject(sink, tag, refusal);
  }

  @Override
  public void flush() {}
}
