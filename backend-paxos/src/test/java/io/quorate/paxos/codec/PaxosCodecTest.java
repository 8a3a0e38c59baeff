// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.codec;

import static io.quorate.sim.contract.MessageSamples.bytes;
import static io.quorate.sim.contract.MessageSamples.entries;
import static io.quorate.sim.contract.MessageSamples.snapshot;

import io.quorate.core.log.Entry;
import io.quorate.core.port.MessageCodec;
import io.quorate.core.port.MessageCodec.WireMessage;
import io.quorate.paxos.message.PaxosMessage;
import io.quorate.paxos.message.PaxosMessage.Accept;
import io.quorate.paxos.message.PaxosMessage.Accepted;
import io.quorate.paxos.message.PaxosMessage.EntryId;
import io.quorate.paxos.message.PaxosMessage.Fetch;
import io.quorate.paxos.message.PaxosMessage.FetchResponse;
import io.quorate.paxos.message.PaxosMessage.Heartbeat;
import io.quorate.paxos.message.PaxosMessage.Nack;
import io.quorate.paxos.message.PaxosMessage.Prepare;
import io.quorate.paxos.message.PaxosMessage.Promise;
import io.quorate.paxos.message.PaxosMessage.ReadIndex;
import io.quorate.paxos.message.PaxosMessage.ReadIndexReply;
import io.quorate.paxos.message.PaxosMessage.RecoveryRequest;
import io.quorate.paxos.message.PaxosMessage.RecoveryResponse;
import io.quorate.paxos.message.PaxosMessage.RepairRequest;
import io.quorate.paxos.message.PaxosMessage.RepairResponse;
import io.quorate.paxos.message.PaxosMessage.SnapshotAck;
import io.quorate.paxos.message.PaxosMessage.SnapshotChunk;
import io.quorate.paxos.message.PaxosMessage.SnapshotWanted;
import io.quorate.paxos.message.PaxosMessage.TakeOver;
import io.quorate.paxos.message.PaxosMessage.Vote;
import io.quorate.sim.contract.CodecContract;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests message round trips and their encodings. */
final class PaxosCodecTest implements CodecContract<PaxosMessage> {
  private final PaxosCodec codec = new PaxosCodec();

  @Override
  public MessageCodec codec() {
    return codec;
  }

  @Override
  public Class<PaxosMessage> kind() {
    return PaxosMessage.class;
  }

  @Override
  public List<PaxosMessage> messages() {
    return List.of(
        new Prepare(4, 7, 5, true, 0),
        new Promise(4, 3, 2, List.of(new Vote(4, 3, 2, true), new Vote(6, 3, 3, false)), 0),
        new Nack(4, 5),
        new Accept(4, 2, 3, entries()),
        new Accepted(4, 5, List.of(7L, 9L), 17, true),
        new Heartbeat(4, 9, 7, 17, 1_000_000, 16),
        new Heartbeat(4, 0, 0, 1, Long.MAX_VALUE, 0),
        new Fetch(4, 5, 9),
        new FetchResponse(4, entries(), 0),
        new SnapshotChunk(4, snapshot(), 8, bytes(16)),
        new SnapshotAck(4, "00000007-3-abc", 24),
        new TakeOver(4),
        new ReadIndex(4, 4_611_686_018_427_387_903L),
        new ReadIndexReply(4, 1, 9),
        new RecoveryRequest(4, -1),
        new RecoveryResponse(4, -1, 9),
        new RecoveryResponse(4, -1, -1),
        new SnapshotWanted(4, 9),
        new RepairRequest(4, List.of(new EntryId(4, 2), new EntryId(9, 3))),
        new RepairResponse(4, 3, entries()),
        new Prepare(4, 7, 5, true, 9),
        new Promise(4, 3, 2, List.of(), 9),
        new FetchResponse(4, List.of(), 1));
  }

  @Override
  public List<byte[]> attached(PaxosMessage message) {
    return switch (message) {
      case Accept accept -> accept.entries().stream().map(Entry::frame).toList();
      case FetchResponse response -> response.entries().stream().map(Entry::frame).toList();
      case RepairResponse response -> response.entries().stream().map(Entry::frame).toList();
      case SnapshotChunk chunk -> List.of(chunk.bytes());
      default -> List.of();
    };
  }

  /** Decoding rejects a corrupt entry, a gap, and an entry from a later ballot than the message. */
  @Test
  void rejectsInvalidEntries() {
    byte[] damaged = entries().get(1).frame().clone();
    damaged[damaged.length - 1] ^= 1;
    WireMessage whole = codec.encode(new Accept(4, 2, 0, entries()));
    assertRefused(whole.head(), List.of(whole.attachments().get(0), damaged), "damaged");
    assertRefused(
        whole.head(),
        List.of(whole.attachments().get(1), whole.attachments().get(0)),
        "does not follow");
    assertRefused(whole.head(), List.of(), "has no entries");
    assertRefused(new Accept(2, 2, 0, entries()), "later epoch");
  }

  @Test
  void rejectsOutOfRangeNumbers() {
    assertRefused(
        new Promise(4, 3, 2, List.of(new Vote(3, 3, 2, true)), 0), "invalid vote for slot 3");
    assertRefused(
        new Promise(4, 3, 2, List.of(new Vote(4, 5, 2, true)), 0), "accepted in ballot 5");
    assertRefused(new Heartbeat(4, 3, 5, 1, 0, 0), "commit slot 5 exceeds");
    assertRefused(new SnapshotChunk(4, snapshot(), 30, bytes(16)), "beyond");
    assertRefused(codec.encode(new TakeOver(1)).head(), List.of(new byte[1]), "attachments");
  }
}
