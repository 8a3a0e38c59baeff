// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.api.NodeId;
import io.quorate.core.log.CommandKind;
import io.quorate.core.port.Gateway.ReplySink;

/** Observes every command that a client sends, including the retries that the trace omits. */
public interface CommandObserver {
  /** One transmission of a command from a client to a replica. */
  record Attempt(String client, NodeId replica, CommandKind kind, long sequence, byte[] payload) {}

  /** Returns the sink for the attempt's response, which must forward it to {@code sink}. */
  ReplySink onSend(Attempt attempt, ReplySink sink);
}
