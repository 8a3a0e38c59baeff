// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package example.raft;

import example.raft.Message.AppendEntries;
import example.raft.Message.AppendReply;
import example.raft.Message.RequestVote;
import example.raft.Message.VoteReply;
import io.quorate.core.log.CorruptEntry;
import io.quorate.core.log.Entry;
import io.quorate.core.port.MessageCodec;
import io.quorate.core.protocol.ProtocolMessage;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.util.ArrayList;
import java.util.List;

/** Encodes a message as its type and fields, 8 bytes each. Entries are attached without copying. */
final class WireFormat implements MessageCodec {
  @Override
  public WireMessage encode(ProtocolMessage message) {
    return switch ((Message) message) {
      case RequestVote m -> wire(List.of(), 1, m.term(), m.lastLogIndex(), m.lastLogTerm());
      case VoteReply m -> wire(List.of(), 2, m.term(), m.voteGranted() ? 1 : 0);
      case AppendEntries m ->
          wire(m.entries(), 3, m.term(), m.prevLogIndex(), m.prevLogTerm(), m.leaderCommit());
      case AppendReply m -> wire(List.of(), 4, m.term(), m.success() ? 1 : 0, m.matchIndex());
    };
  }

  @Override
  public Message decode(WireMessage wire) throws MalformedMessage {
    LongBuffer in = ByteBuffer.wrap(wire.head()).asLongBuffer();
    try {
      return switch ((int) in.get()) {
        case 1 -> new RequestVote(in.get(), in.get(), in.get());
        case 2 -> new VoteReply(in.get(), in.get() == 1);
        case 3 -> new AppendEntries(in.get(), in.get(), in.get(), entries(wire), in.get());
        case 4 -> new AppendReply(in.get(), in.get() == 1, in.get());
        default -> throw new MalformedMessage("unknown message type");
      };
    } catch (BufferUnderflowException | IllegalArgumentException | CorruptEntry e) {
      throw new MalformedMessage("truncated or damaged message", e);
    }
  }

  private static WireMessage wire(List<Entry> entries, long... fields) {
    byte[] head = new byte[fields.length * Long.BYTES];
    ByteBuffer.wrap(head).asLongBuffer().put(fields);
    return new WireMessage(head, entries.stream().map(Entry::frame).toList());
  }

  private static List<Entry> entries(WireMessage wire) throws CorruptEntry {
    List<Entry> entries = new ArrayList<>();
    for (byte[] frame : wire.attachments()) {
      entries.add(Entry.decode(frame));
      entries.getLast().verifyBody();
    }
    return entries;
  }
}
