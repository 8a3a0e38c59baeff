// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.codec;

import static io.quorate.core.port.WireValues.chunk;
import static io.quorate.core.port.WireValues.decodeSnapshot;
import static io.quorate.core.port.WireValues.encodeSnapshot;
import static io.quorate.core.port.WireValues.entry;
import static io.quorate.core.port.WireValues.frames;
import static io.quorate.core.port.WireValues.notNegative;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.core.log.Entry;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.MessageCodec;
import io.quorate.core.port.WireValues;
import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.paxos.codec.proto.AcceptHead;
import io.quorate.paxos.codec.proto.AcceptedHead;
import io.quorate.paxos.codec.proto.AliveHead;
import io.quorate.paxos.codec.proto.FetchHead;
import io.quorate.paxos.codec.proto.FetchedHead;
import io.quorate.paxos.codec.proto.OutbidHead;
import io.quorate.paxos.codec.proto.PaxosHead;
import io.quorate.paxos.codec.proto.PlaceHead;
import io.quorate.paxos.codec.proto.PrepareHead;
import io.quorate.paxos.codec.proto.PromiseHead;
import io.quorate.paxos.codec.proto.ReadIndexHead;
import io.quorate.paxos.codec.proto.ReadIndexReplyHead;
import io.quorate.paxos.codec.proto.RecallHead;
import io.quorate.paxos.codec.proto.RecollectionHead;
import io.quorate.paxos.codec.proto.RepairRequestHead;
import io.quorate.paxos.codec.proto.RepairResponseHead;
import io.quorate.paxos.codec.proto.SnapshotAckHead;
import io.quorate.paxos.codec.proto.SnapshotChunkHead;
import io.quorate.paxos.codec.proto.SnapshotWantedHead;
import io.quorate.paxos.codec.proto.TakeOverHead;
import io.quorate.paxos.codec.proto.VoteHead;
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
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes Paxos messages as a protobuf header with entries or snapshot bytes attached. Stateless
 * and thread-safe. Decoding verifies that numbers are in range, and that entries are intact and not
 * from a later ballot than the message.
 */
public final class PaxosCodec implements MessageCodec {
  @Override
  public WireMessage encode(ProtocolMessage message) {
    if (!(message instanceof PaxosMessage paxos)) {
      throw new IllegalArgumentException(message.name() + " is not a Paxos message");
    }
    PaxosHead.Builder head = PaxosHead.newBuilder().setBallot(paxos.ballot());
    List<byte[]> attachments = List.of();
    switch (paxos) {
      case Prepare request ->
          head.setPrepare(
              PrepareHead.newBuilder()
                  .setLast(request.last())
                  .setCommit(request.commit())
                  .setInsists(request.insists())
                  .setAttempt(request.attempt()));
      case Promise promise -> head.setPromise(promise(promise));
      case Nack response ->
          head.setOutbid(OutbidHead.newBuilder().setPromised(response.promised()));
      case Accept accept -> {
        head.setAccept(
            AcceptHead.newBuilder()
                .setParentEpoch(accept.parentEpoch())
                .setCommit(accept.commit()));
        attachments = frames(accept.entries());
      }
      case Accepted response ->
          head.setAccepted(
              AcceptedHead.newBuilder()
                  .setThrough(response.through())
                  .addAllBeyond(response.beyond())
                  .setRound(response.round())
                  .setDiskFull(response.diskFull()));
      case Heartbeat heartbeat ->
          head.setAlive(
              AliveHead.newBuilder()
                  .setLast(heartbeat.last())
                  .setCommit(heartbeat.commit())
                  .setRound(heartbeat.round())
                  .setQuorumAgeNanos(
                      heartbeat.quorumAgeNanos() == Long.MAX_VALUE
                          ? 0
                          : heartbeat.quorumAgeNanos() + 1)
                  .setEchoedRound(heartbeat.echoedRound()));
      case Fetch request ->
          head.setFetch(
              FetchHead.newBuilder().setFrom(request.from()).setThrough(request.through()));
      case FetchResponse response -> {
        head.setFetched(FetchedHead.newBuilder().setCommit(response.commit()));
        attachments = frames(response.entries());
      }
      case SnapshotChunk chunk -> {
        head.setSnapshotChunk(
            SnapshotChunkHead.newBuilder()
                .setSnapshot(ByteString.copyFrom(encodeSnapshot(chunk.snapshot())))
                .setOffset(chunk.offset()));
        attachments = List.of(chunk.bytes());
      }
      case SnapshotAck ack ->
          head.setSnapshotAck(
              SnapshotAckHead.newBuilder()
                  .setSnapshotId(ack.snapshotId())
                  .setNextOffset(ack.nextOffset()));
      case TakeOver request -> head.setTakeOver(TakeOverHead.getDefaultInstance());
      case ReadIndex request ->
          head.setReadIndex(ReadIndexHead.newBuilder().setRequestId(request.requestId()));
      case ReadIndexReply reply ->
          head.setReadIndexReply(
              ReadIndexReplyHead.newBuilder()
                  .setRequestId(reply.requestId())
                  .setSlot(reply.slot()));
      case SnapshotWanted wanted ->
          head.setSnapshotWanted(SnapshotWantedHead.newBuilder().setSlot(wanted.slot()));
      case RepairRequest request -> {
        RepairRequestHead.Builder part = RepairRequestHead.newBuilder();
        for (EntryId entryId : request.wanted()) {
          part.addWanted(PlaceHead.newBuilder().setSlot(entryId.slot()).setEpoch(entryId.epoch()));
        }
        head.setRepairRequest(part);
      }
      case RepairResponse response -> {
        head.setRepairResponse(RepairResponseHead.newBuilder().setBase(response.base()));
        attachments = frames(response.entries());
      }
      case RecoveryRequest request ->
          head.setRecall(RecallHead.newBuilder().setNonce(request.nonce()));
      case RecoveryResponse response ->
          head.setRecollection(
              RecollectionHead.newBuilder()
                  .setNonce(response.nonce())
                  .setLast(response.last() + 1));
    }
    return new WireMessage(head.build().toByteArray(), attachments);
  }

  private static PromiseHead promise(Promise promise) {
    PromiseHead.Builder part =
        PromiseHead.newBuilder()
            .setCommit(promise.commit())
            .setCommitEpoch(promise.commitEpoch())
            .setAttempt(promise.attempt());
    for (Vote vote : promise.votes()) {
      part.addVotes(
          VoteHead.newBuilder()
              .setSlot(vote.slot())
              .setIn(vote.in())
              .setEpoch(vote.epoch())
              .setDamaged(!vote.whole()));
    }
    return part.build();
  }

  @Override
  public ProtocolMessage decode(WireMessage wire) throws MalformedMessage {
    PaxosHead head;
    try {
      head = PaxosHead.parseFrom(wire.head());
    } catch (InvalidProtocolBufferException e) {
      throw new MalformedMessage("cannot parse the Paxos message header", e);
    }
    long ballot = notNegative(head.getBallot(), "ballot");
    List<byte[]> attachments = wire.attachments();
    boolean hasPayload =
        head.hasAccept()
            || head.hasFetched()
            || head.hasSnapshotChunk()
            || head.hasRepairResponse();
    if (!hasPayload && !attachments.isEmpty()) {
      throw new MalformedMessage(
          "unexpected attachments in a message of type " + head.getKindCase());
    }
    return switch (head.getKindCase()) {
      case PREPARE ->
          new Prepare(
              ballot,
              notNegative(head.getPrepare().getLast(), "slot"),
              notNegative(head.getPrepare().getCommit(), "slot"),
              head.getPrepare().getInsists(),
              head.getPrepare().getAttempt());
      case PROMISE -> promise(ballot, head.getPromise());
      case OUTBID -> new Nack(ballot, notNegative(head.getOutbid().getPromised(), "ballot"));
      case ACCEPT -> decodeAccept(ballot, head.getAccept(), attachments);
      case ACCEPTED -> decodeAccepted(ballot, head.getAccepted());
      case ALIVE -> decodeHeartbeat(ballot, head.getAlive());
      case FETCH ->
          new Fetch(
              ballot,
              notNegative(head.getFetch().getFrom(), "slot"),
              notNegative(head.getFetch().getThrough(), "slot"));
      case FETCHED -> decodeFetchResponse(ballot, head.getFetched(), attachments);
      case SNAPSHOT_CHUNK -> decodeSnapshotChunk(ballot, head.getSnapshotChunk(), attachments);
      case SNAPSHOT_ACK ->
          new SnapshotAck(
              ballot,
              head.getSnapshotAck().getSnapshotId(),
              notNegative(head.getSnapshotAck().getNextOffset(), "offset"));
      case TAKE_OVER -> new TakeOver(ballot);
      case READ_INDEX -> new ReadIndex(ballot, head.getReadIndex().getRequestId());
      case READ_INDEX_REPLY ->
          new ReadIndexReply(
              ballot,
              head.getReadIndexReply().getRequestId(),
              notNegative(head.getReadIndexReply().getSlot(), "slot"));
      case SNAPSHOT_WANTED ->
          new SnapshotWanted(ballot, notNegative(head.getSnapshotWanted().getSlot(), "slot"));
      case REPAIR_REQUEST -> decodeRepairRequest(ballot, head.getRepairRequest());
      case REPAIR_RESPONSE ->
          new RepairResponse(
              ballot,
              notNegative(head.getRepairResponse().getBase(), "slot"),
              ascending(Long.MAX_VALUE, attachments));
      case RECALL -> new RecoveryRequest(ballot, head.getRecall().getNonce());
      case RECOLLECTION ->
          new RecoveryResponse(
              ballot,
              head.getRecollection().getNonce(),
              notNegative(head.getRecollection().getLast(), "slot") - 1);
      case KIND_NOT_SET ->
          throw new MalformedMessage(
              "unknown message type; the sender may be running a newer release");
    };
  }

  private static FetchResponse decodeFetchResponse(
      long ballot, FetchedHead head, List<byte[]> attachments) throws MalformedMessage {
    long commit = notNegative(head.getCommit(), "slot");
    return new FetchResponse(ballot, ascending(ballot, attachments), commit);
  }

  private static RepairRequest decodeRepairRequest(long ballot, RepairRequestHead head)
      throws MalformedMessage {
    List<EntryId> wanted = new ArrayList<>(head.getWantedCount());
    for (PlaceHead entryId : head.getWantedList()) {
      wanted.add(
          new EntryId(
              notNegative(entryId.getSlot(), "slot"), notNegative(entryId.getEpoch(), "ballot")));
    }
    return new RepairRequest(ballot, wanted);
  }

  private static Promise promise(long ballot, PromiseHead head) throws MalformedMessage {
    long commit = notNegative(head.getCommit(), "slot");
    List<Vote> votes = new ArrayList<>(head.getVotesCount());
    long before = commit;
    for (VoteHead vote : head.getVotesList()) {
      if (vote.getSlot() <= before || vote.getEpoch() > vote.getIn() || vote.getIn() > ballot) {
        throw new MalformedMessage(
            "invalid vote for slot "
                + vote.getSlot()
                + " after slot "
                + before
                + ": created in ballot "
                + vote.getEpoch()
                + ", accepted in ballot "
                + vote.getIn());
      }
      before = vote.getSlot();
      long epoch = notNegative(vote.getEpoch(), "ballot");
      votes.add(new Vote(vote.getSlot(), vote.getIn(), epoch, !vote.getDamaged()));
    }
    return new Promise(
        ballot, commit, notNegative(head.getCommitEpoch(), "ballot"), votes, head.getAttempt());
  }

  private static Accept decodeAccept(long ballot, AcceptHead head, List<byte[]> attachments)
      throws MalformedMessage {
    List<Entry> entries =
        WireValues.entries(
            attachments,
            ballot,
            (before, entry) ->
                entry.slot() == before.slot() + 1 && entry.parentHash().equals(before.hash()));
    if (entries.isEmpty()) {
      throw new MalformedMessage("Accept message has no entries");
    }
    return new Accept(
        ballot,
        notNegative(head.getParentEpoch(), "ballot"),
        notNegative(head.getCommit(), "slot"),
        entries);
  }

  private static Accepted decodeAccepted(long ballot, AcceptedHead head) throws MalformedMessage {
    for (long slot : head.getBeyondList()) {
      notNegative(slot, "slot");
    }
    return new Accepted(
        ballot,
        notNegative(head.getThrough(), "slot"),
        List.copyOf(head.getBeyondList()),
        notNegative(head.getRound(), "round"),
        head.getDiskFull());
  }

  private static Heartbeat decodeHeartbeat(long ballot, AliveHead head) throws MalformedMessage {
    long last = notNegative(head.getLast(), "slot");
    long commit = notNegative(head.getCommit(), "slot");
    long age = notNegative(head.getQuorumAgeNanos(), "age");
    if (commit > last) {
      throw new MalformedMessage("commit slot " + commit + " exceeds last slot " + last);
    }
    return new Heartbeat(
        ballot,
        last,
        commit,
        notNegative(head.getRound(), "round"),
        age == 0 ? Long.MAX_VALUE : age - 1,
        notNegative(head.getEchoedRound(), "round"));
  }

  private static SnapshotChunk decodeSnapshotChunk(
      long ballot, SnapshotChunkHead head, List<byte[]> attachments) throws MalformedMessage {
    SnapshotRef snapshot = decodeSnapshot(head.getSnapshot().toByteArray());
    long offset = head.getOffset();
    return new SnapshotChunk(ballot, snapshot, offset, chunk(snapshot, offset, attachments));
  }

  private static List<Entry> ascending(long ballot, List<byte[]> frames) throws MalformedMessage {
    return WireValues.entries(frames, ballot, (before, entry) -> entry.slot() > before.slot());
  }
}
