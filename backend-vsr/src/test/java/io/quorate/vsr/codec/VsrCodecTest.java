// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.codec;

import static io.quorate.sim.contract.MessageSamples.bytes;
import static io.quorate.sim.contract.MessageSamples.entries;
import static io.quorate.sim.contract.MessageSamples.hash;
import static io.quorate.sim.contract.MessageSamples.snapshot;

import io.quorate.api.NodeId;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupView;
import io.quorate.core.port.MessageCodec;
import io.quorate.core.port.MessageCodec.WireMessage;
import io.quorate.sim.contract.CodecContract;
import io.quorate.vsr.message.LogSummary;
import io.quorate.vsr.message.RecoveryCount;
import io.quorate.vsr.message.VsrMessage;
import io.quorate.vsr.message.VsrMessage.Commit;
import io.quorate.vsr.message.VsrMessage.CommitOk;
import io.quorate.vsr.message.VsrMessage.DoViewChange;
import io.quorate.vsr.message.VsrMessage.GetMembers;
import io.quorate.vsr.message.VsrMessage.GetState;
import io.quorate.vsr.message.VsrMessage.Members;
import io.quorate.vsr.message.VsrMessage.NewState;
import io.quorate.vsr.message.VsrMessage.Prepare;
import io.quorate.vsr.message.VsrMessage.PrepareOk;
import io.quorate.vsr.message.VsrMessage.ReadIndex;
import io.quorate.vsr.message.VsrMessage.ReadIndexReply;
import io.quorate.vsr.message.VsrMessage.Recovery;
import io.quorate.vsr.message.VsrMessage.RecoveryResponse;
import io.quorate.vsr.message.VsrMessage.RequestStartView;
import io.quorate.vsr.message.VsrMessage.StartView;
import io.quorate.vsr.message.VsrMessage.StartViewChange;
import io.quorate.vsr.message.VsrMessage.StateAck;
import io.quorate.vsr.message.VsrMessage.StateChunk;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests message round trips and their encodings. */
final class VsrCodecTest implements CodecContract<VsrMessage> {
  private final VsrCodec codec = new VsrCodec();

  @Override
  public MessageCodec codec() {
    return codec;
  }

  @Override
  public Class<VsrMessage> kind() {
    return VsrMessage.class;
  }

  private static LogSummary summary() {
    return new LogSummary(
        3, 1, List.of(new LogSummary.Run(4, 1), new LogSummary.Run(6, 3)), 8, hash(8));
  }

  @Override
  public List<VsrMessage> messages() {
    return List.of(
        new StartViewChange(3, 4, true),
        new StartViewChange(3, 6, false),
        new DoViewChange(4, 3, 5, summary(), 7, List.of(5L, 7L), List.of()),
        new DoViewChange(
            1, 0, 0, new LogSummary(0, 0, List.of(), 0, null), 0, List.of(), List.of()),
        new StartView(4, 5, summary(), -1),
        new StartView(4, 5, summary().truncateAfter(7), 0),
        new RequestStartView(4, -1),
        new Prepare(4, 5, entries().get(1)),
        new PrepareOk(4, 9, hash(9), 7),
        new PrepareOk(4, 0, null, 0),
        new Commit(4, 9, 8, 7, 17, 1_000_000, 16, 0),
        new Commit(4, 0, 0, 0, 1, Long.MAX_VALUE, 0, 0),
        new CommitOk(4, 9, hash(9), 7, 17, false),
        new CommitOk(4, 9, null, 7, 17, false),
        new GetState(4, 6, Long.MAX_VALUE),
        new GetState(4, 6, 8),
        new NewState(4, entries()),
        new NewState(4, List.of()),
        new StateChunk(4, snapshot(), 8, bytes(16)),
        new StateAck(4, "00000007-3-abc", 24),
        new ReadIndex(4, 4_611_686_018_427_387_903L),
        new ReadIndexReply(4, 1, 9),
        new DoViewChange(
            4, 3, 5, summary(), 7, List.of(), List.of(new RecoveryCount(NodeId.of("n2"), 3, -7))),
        new Recovery(2, 1, -7),
        new RecoveryResponse(
            4, 1, -7, true, true, List.of(new RecoveryCount(NodeId.of("n1"), 1, 5))),
        new RecoveryResponse(4, 9, 7, false, false, List.of()),
        new Members(
            4, new GroupView(60, Configuration.ofVoters(List.of(NodeId.of("n2"))).from(1_000_000))),
        new GetMembers(4));
  }

  @Override
  public List<byte[]> attached(VsrMessage message) {
    return switch (message) {
      case Prepare prepare -> List.of(prepare.entry().frame());
      case StateChunk chunk -> List.of(chunk.bytes());
      default -> List.of();
    };
  }

  /** Decoding rejects a corrupt entry, a gap, and an entry from a later view than the sender's. */
  @Test
  void rejectsInvalidEntries() {
    byte[] damaged = entries().get(1).frame().clone();
    damaged[damaged.length - 1] ^= 1;
    WireMessage whole = codec.encode(new NewState(4, entries()));
    assertRefused(whole.head(), List.of(whole.attachments().get(0), damaged), "damaged");
    byte[] again = whole.attachments().get(1);
    assertRefused(whole.head(), List.of(again, again), "does not follow");
    assertRefused(new NewState(2, entries()), "");
  }

  /** Decoding rejects unexpected attachments and chunks past the end of the snapshot. */
  @Test
  void rejectsInvalidAttachments() {
    WireMessage ok = codec.encode(new PrepareOk(1, 1, null, 1));
    assertRefused(ok.head(), List.of(new byte[1]), "attachments");
    assertRefused(new StateChunk(4, snapshot(), 30, bytes(16)), "beyond");
    WireMessage chunk = codec.encode(new StateChunk(4, snapshot(), 0, bytes(16)));
    assertRefused(chunk.head(), List.of(), "");
  }

  /** Decoding rejects inconsistent logs. */
  @Test
  void rejectsInconsistentMessages() {
    assertRefused(new DoViewChange(4, 5, 5, summary(), 7, List.of(), List.of()), "");
    assertRefused(new DoViewChange(4, 3, 5, summary(), 7, List.of(8L), List.of()), "faulty op 8");
    assertRefused(new StartView(4, 9, summary(), 0), "");
    assertRefused(new StartViewChange(4, 4, false), "");
  }
}
