// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.jmh;

import io.quorate.core.log.DurableWrite;
import io.quorate.core.log.Entry;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.Proposal;
import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.core.protocol.RoleChange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Records a protocol's outputs, such as messages and disk writes, without executing them or
 * allocating memory.
 */
final class RecordingOutputSink extends WritePathOutputSink {
  /**
   * The number of messages sent so far, including those that are deferred until a disk write
   * completes.
   */
  long messages;

  /** The last message that was sent, either immediately or after a write. */
  @Nullable ProtocolMessage lastMessage;

  /** The token that identifies the most recent disk write. */
  long token;

  /** The most recently committed slot. */
  long committed;

  /** The most recently proposed slot. */
  long proposed;

  @Override
  public void send(Outgoing message) {
    messages++;
    lastMessage = message.message();
  }

  @Override
  public void persist(DurableWrite write, List<Outgoing> releases) {
    token = write.token();
    for (int i = 0; i < releases.size(); i++) {
      send(releases.get(i));
    }
  }

  @Override
  public void commit(long slot) {
    committed = slot;
  }

  @Override
  public void proposed(Proposal proposal, Entry entry) {
    proposed = entry.slot();
  }

  @Override
  public void object(long requestId, ObjectRequest request, long timeoutNanos) {
    throw unexpected("object: " + request);
  }

  @Override
  public void role(RoleChange change) {}
}
