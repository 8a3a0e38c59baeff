// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package example.raft;

import example.host.MemoryLog;
import io.quorate.core.log.Entry;
import io.quorate.core.protocol.ProtocolMessage;
import java.util.List;

/** The two RPCs of Figure 2 and their results. The transport identifies the sender. */
sealed interface Message extends ProtocolMessage {
  /** Returns the sender's current term. */
  long term();

  record RequestVote(long term, long lastLogIndex, long lastLogTerm) implements Message {}

  record VoteReply(long term, boolean voteGranted) implements Message {}

  record AppendEntries(
      long term, long prevLogIndex, long prevLogTerm, List<Entry> entries, long leaderCommit)
      implements Message {
    static final int ENTRIES_MAX = MemoryLog.ENTRIES_MAX;

    public AppendEntries {
      if (entries.size() > ENTRIES_MAX) {
        throw new IllegalArgumentException("too many entries in one message; use log.entriesFrom");
      }
      entries = List.copyOf(entries);
    }

    @Override
    public boolean bringsEntries() {
      return !entries.isEmpty();
    }
  }

  /**
   * The result of AppendEntries. Unlike an RPC result, it does not arrive with its request.
   *
   * @param matchIndex on success, the request's prevLogIndex plus its number of entries; otherwise
   *     an optional hint, such as the last index that might match
   */
  record AppendReply(long term, boolean success, long matchIndex) implements Message {}
}
