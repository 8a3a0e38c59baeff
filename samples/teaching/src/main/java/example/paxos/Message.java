// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package example.paxos;

import io.quorate.core.log.Entry;
import io.quorate.core.protocol.ProtocolMessage;
import java.util.List;

/** The messages of both phases. The transport identifies the sender. */
sealed interface Message extends ProtocolMessage {
  /** Returns the highest ballot that the sender has promised. */
  long ballot();

  /** Phase 1a: asks for a promise, and for the accepted values from a slot on. */
  record Prepare(long ballot, long fromSlot) implements Message {}

  /** Phase 1b: reports consecutive values, and the ballot in which each was last accepted. */
  record Promise(long ballot, long fromSlot, List<Entry> values, List<Long> acceptedIn)
      implements Message {}

  /** Phase 2a: proposes consecutive values, or none as a heartbeat, and announces decisions. */
  record Accept(long ballot, List<Entry> values, long commitSlot) implements Message {
    @Override
    public boolean bringsEntries() {
      return !values.isEmpty();
    }
  }

  /** Phase 2b: every slot up to this one is accepted in this ballot, or was decided before. */
  record Accepted(long ballot, long slot) implements Message {}

  /** Rejects a message of a lower ballot. */
  record Nack(long ballot) implements Message {}
}
