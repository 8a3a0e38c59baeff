// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.codec;

import static io.quorate.core.port.WireValues.chunk;
import static io.quorate.core.port.WireValues.decodeSnapshot;
import static io.quorate.core.port.WireValues.encodeSnapshot;
import static io.quorate.core.port.WireValues.entry;
import static io.quorate.core.port.WireValues.frames;
import static io.quorate.core.port.WireValues.notNegative;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Entry;
import io.quorate.core.log.FaultySlot;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.MessageCodec;
import io.quorate.core.port.WireValues;
import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.raft.codec.proto.AppendHead;
import io.quorate.raft.codec.proto.AppendOkHead;
import io.quorate.raft.codec.proto.AppendRejectHead;
import io.quorate.raft.codec.proto.FaultyHead;
import io.quorate.raft.codec.proto.FetchEntriesHead;
import io.quorate.raft.codec.proto.FetchReplyHead;
import io.quorate.raft.codec.proto.HashHead;
import io.quorate.raft.codec.proto.PreVoteHead;
import io.quorate.raft.codec.proto.PreVoteReplyHead;
import io.quorate.raft.codec.proto.RaftHead;
import io.quorate.raft.codec.proto.ReadIndexHead;
import io.quorate.raft.codec.proto.ReadIndexReplyHead;
import io.quorate.raft.codec.proto.RepairGoalHead;
import io.quorate.raft.codec.proto.RepairQueryHead;
import io.quorate.raft.codec.proto.RequestVoteHead;
import io.quorate.raft.codec.proto.SnapshotAckHead;
import io.quorate.raft.codec.proto.SnapshotChunkHead;
import io.quorate.raft.codec.proto.SnapshotWantedHead;
import io.quorate.raft.codec.proto.StaleTermHead;
import io.quorate.raft.codec.proto.TermQueryHead;
import io.quorate.raft.codec.proto.TermReplyHead;
import io.quorate.raft.codec.proto.TimeoutNowHead;
import io.quorate.raft.codec.proto.VoteReplyHead;
import io.quorate.raft.message.RaftMessage;
import io.quorate.raft.message.RaftMessage.AppendEntries;
import io.quorate.raft.message.RaftMessage.AppendOk;
import io.quorate.raft.message.RaftMessage.AppendReject;
import io.quorate.raft.message.RaftMessage.FetchEntries;
import io.quorate.raft.message.RaftMessage.FetchReply;
import io.quorate.raft.message.RaftMessage.InstallSnapshot;
import io.quorate.raft.message.RaftMessage.PreVote;
import io.quorate.raft.message.RaftMessage.PreVoteReply;
import io.quorate.raft.message.RaftMessage.ReadIndex;
import io.quorate.raft.message.RaftMessage.ReadIndexReply;
import io.quorate.raft.message.RaftMessage.RepairGoal;
import io.quorate.raft.message.RaftMessage.RepairQuery;
import io.quorate.raft.message.RaftMessage.RequestVote;
import io.quorate.raft.message.RaftMessage.SnapshotAck;
import io.quorate.raft.message.RaftMessage.SnapshotWanted;
import io.quorate.raft.message.RaftMessage.StaleTerm;
import io.quorate.raft.message.RaftMessage.TermQuery;
import io.quorate.raft.message.RaftMessage.TermReply;
import io.quorate.raft.message.RaftMessage.TimeoutNow;
import io.quorate.raft.message.RaftMessage.VoteReply;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes Raft messages as a protobuf header with entries or snapshot bytes attached. Stateless and
 * thread-safe. Decoding verifies that entries are intact, contiguous, and not from a later term
 * than the sender's.
 */
public final class RaftCodec implements MessageCodec {
  @Override
  public WireMessage encode(ProtocolMessage message) {
    if (!(message instanceof RaftMessage raft)) {
      throw new IllegalArgumentException(message.name() + " is not a Raft message");
    }
    RaftHead.Builder head = RaftHead.newBuilder().setTerm(raft.term());
    List<byte[]> attachments = List.of();
    switch (raft) {
      case AppendEntries append -> {
        head.setAppend(append(append));
        attachments = frames(append.entries());
      }
      case InstallSnapshot chunk -> {
        head.setSnapshotChunk(
            SnapshotChunkHead.newBuilder()
                .setSnapshot(ByteString.copyFrom(encodeSnapshot(chunk.snapshot())))
                .setOffset(chunk.offset()));
        attachments = List.of(chunk.bytes());
      }
      case AppendOk ok ->
          head.setAppendOk(
              AppendOkHead.newBuilder()
                  .setMatch(ok.match())
                  .setRound(ok.round())
                  .setDiskFull(ok.diskFull())
                  .setVotesLost(ok.votesLost()));
      case AppendReject reject ->
          head.setAppendReject(
              AppendRejectHead.newBuilder()
                  .setPrevSlot(reject.prevSlot())
                  .setHintSlot(reject.hintSlot())
                  .setHintTerm(reject.hintTerm())
                  .setLastSlot(reject.lastSlot())
                  .setRound(reject.round()));
      case SnapshotAck ack ->
          head.setSnapshotAck(
              SnapshotAckHead.newBuilder()
                  .setSnapshotId(ack.snapshotId())
                  .setNextOffset(ack.nextOffset()));
      case ReadIndex request ->
          head.setReadIndex(ReadIndexHead.newBuilder().setRequestId(request.requestId()));
      case ReadIndexReply reply ->
          head.setReadIndexReply(
              ReadIndexReplyHead.newBuilder()
                  .setRequestId(reply.requestId())
                  .setSlot(reply.slot()));
      case PreVote request ->
          head.setPreVote(
              PreVoteHead.newBuilder()
                  .setLastSlot(request.lastSlot())
                  .setLastTerm(request.lastTerm()));
      case PreVoteReply reply ->
          head.setPreVoteReply(
              PreVoteReplyHead.newBuilder()
                  .setForTerm(reply.forTerm())
                  .setGranted(reply.granted()));
      case RequestVote request ->
          head.setRequestVote(
              RequestVoteHead.newBuilder()
                  .setLastSlot(request.lastSlot())
                  .setLastTerm(request.lastTerm())
                  .setTransfer(request.transfer())
                  .setNonce(request.nonce()));
      case VoteReply reply ->
          head.setVoteReply(
              VoteReplyHead.newBuilder().setGranted(reply.granted()).setNonce(reply.nonce()));
      case StaleTerm _ -> head.setStaleTerm(StaleTermHead.getDefaultInstance());
      case TimeoutNow _ -> head.setTimeoutNow(TimeoutNowHead.getDefaultInstance());
      case RepairQuery query ->
          head.setRepairQuery(RepairQueryHead.newBuilder().setNonce(query.nonce()));
      case RepairGoal goal ->
          head.setRepairGoal(
              RepairGoalHead.newBuilder().setNonce(goal.nonce()).setLastSlot(goal.lastSlot()));
      case TermQuery query -> head.setTermQuery(TermQueryHead.newBuilder().setNonce(query.nonce()));
      case TermReply reply -> head.setTermReply(TermReplyHead.newBuilder().setNonce(reply.nonce()));
      case FetchEntries fetch ->
          head.setFetchEntries(
              FetchEntriesHead.newBuilder().addAllSlots(encodeFaultySlots(fetch.slots())));
      case FetchReply reply -> {
        head.setFetchReply(
            FetchReplyHead.newBuilder()
                .addAllAbsent(encodeFaultySlots(reply.absent()))
                .addAllDamaged(encodeFaultySlots(reply.damaged()))
                .addAllCompacted(encodeFaultySlots(reply.compacted())));
        attachments = frames(reply.entries());
      }
      case SnapshotWanted wanted ->
          head.setSnapshotWanted(SnapshotWantedHead.newBuilder().setSlot(wanted.slot()));
    }
    return new WireMessage(head.build().toByteArray(), attachments);
  }

  private static AppendHead append(AppendEntries append) {
    AppendHead.Builder head =
        AppendHead.newBuilder()
            .setPrevSlot(append.prevSlot())
            .setPrevTerm(append.prevTerm())
            .setCommit(append.commit())
            .setRound(append.round())
            .setQuorumAgeNanos(
                append.quorumAgeNanos() == Long.MAX_VALUE ? 0 : append.quorumAgeNanos() + 1)
            .setEchoedRound(append.echoedRound())
            .setPauseNanos(append.pauseNanos());
    ChainHash prevHash = append.prevHash();
    if (prevHash != null) {
      head.setPrevHash(hash(prevHash));
    }
    return head.build();
  }

  private static HashHead hash(ChainHash hash) {
    return HashHead.newBuilder().setHigh(hash.high()).setLow(hash.low()).build();
  }

  private static ChainHash hash(HashHead head) {
    return new ChainHash(head.getHigh(), head.getLow());
  }

  private static List<FaultyHead> encodeFaultySlots(List<FaultySlot> slots) {
    List<FaultyHead> heads = new ArrayList<>(slots.size());
    for (FaultySlot slot : slots) {
      heads.add(
          FaultyHead.newBuilder()
              .setSlot(slot.slot())
              .setTerm(slot.epoch())
              .setHash(hash(slot.hash()))
              .build());
    }
    return heads;
  }

  @Override
  public ProtocolMessage decode(WireMessage wire) throws MalformedMessage {
    RaftHead head;
    try {
      head = RaftHead.parseFrom(wire.head());
    } catch (InvalidProtocolBufferException e) {
      throw new MalformedMessage("cannot parse the Raft message header", e);
    }
    long term = notNegative(head.getTerm(), "term");
    boolean hasPayload = head.hasAppend() || head.hasSnapshotChunk() || head.hasFetchReply();
    if (!hasPayload && !wire.attachments().isEmpty()) {
      throw new MalformedMessage(
          "unexpected attachments in a message of type " + head.getKindCase());
    }
    return switch (head.getKindCase()) {
      case APPEND -> append(term, head.getAppend(), wire.attachments());
      case SNAPSHOT_CHUNK ->
          decodeInstallSnapshot(term, head.getSnapshotChunk(), wire.attachments());
      case PRE_VOTE ->
          new PreVote(
              term,
              notNegative(head.getPreVote().getLastSlot(), "slot"),
              notNegative(head.getPreVote().getLastTerm(), "term"));
      case PRE_VOTE_REPLY ->
          new PreVoteReply(
              term, head.getPreVoteReply().getForTerm(), head.getPreVoteReply().getGranted());
      case REQUEST_VOTE ->
          new RequestVote(
              term,
              notNegative(head.getRequestVote().getLastSlot(), "slot"),
              notNegative(head.getRequestVote().getLastTerm(), "term"),
              head.getRequestVote().getTransfer(),
              head.getRequestVote().getNonce());
      case VOTE_REPLY ->
          new VoteReply(term, head.getVoteReply().getGranted(), head.getVoteReply().getNonce());
      case APPEND_OK ->
          new AppendOk(
              term,
              notNegative(head.getAppendOk().getMatch(), "match"),
              notNegative(head.getAppendOk().getRound(), "round"),
              head.getAppendOk().getDiskFull(),
              head.getAppendOk().getVotesLost());
      case APPEND_REJECT -> decodeAppendReject(term, head.getAppendReject());
      case STALE_TERM -> new StaleTerm(term);
      case SNAPSHOT_ACK ->
          new SnapshotAck(
              term,
              head.getSnapshotAck().getSnapshotId(),
              notNegative(head.getSnapshotAck().getNextOffset(), "offset"));
      case TIMEOUT_NOW -> new TimeoutNow(term);
      case READ_INDEX -> new ReadIndex(term, head.getReadIndex().getRequestId());
      case READ_INDEX_REPLY ->
          new ReadIndexReply(
              term,
              head.getReadIndexReply().getRequestId(),
              notNegative(head.getReadIndexReply().getSlot(), "slot"));
      case REPAIR_QUERY -> new RepairQuery(term, head.getRepairQuery().getNonce());
      case REPAIR_GOAL ->
          new RepairGoal(
              term,
              head.getRepairGoal().getNonce(),
              notNegative(head.getRepairGoal().getLastSlot(), "slot"));
      case FETCH_ENTRIES ->
          new FetchEntries(term, decodeFaultySlots(head.getFetchEntries().getSlotsList()));
      case FETCH_REPLY -> decodeFetchReply(term, head.getFetchReply(), wire.attachments());
      case SNAPSHOT_WANTED ->
          new SnapshotWanted(term, notNegative(head.getSnapshotWanted().getSlot(), "slot"));
      case TERM_QUERY -> new TermQuery(term, head.getTermQuery().getNonce());
      case TERM_REPLY -> new TermReply(term, head.getTermReply().getNonce());
      case KIND_NOT_SET ->
          throw new MalformedMessage(
              "unknown message type; the sender may be running a newer release");
    };
  }

  private static AppendEntries append(long term, AppendHead head, List<byte[]> attachments)
      throws MalformedMessage {
    long prevSlot = notNegative(head.getPrevSlot(), "slot");
    long lastTerm = notNegative(head.getPrevTerm(), "term");
    List<Entry> entries = attachments.isEmpty() ? List.of() : new ArrayList<>(attachments.size());
    for (byte[] frame : attachments) {
      Entry entry = entry(frame);
      if (entry.slot() != prevSlot + entries.size() + 1
          || entry.epoch() < lastTerm
          || entry.epoch() > term) {
        throw new MalformedMessage(
            entry
                + " does not follow slot "
                + (prevSlot + entries.size())
                + " of term "
                + lastTerm);
      }
      lastTerm = entry.epoch();
      entries.add(entry);
    }
    @Nullable ChainHash prevHash = head.hasPrevHash() ? hash(head.getPrevHash()) : null;
    long age = notNegative(head.getQuorumAgeNanos(), "age");
    return new AppendEntries(
        term,
        prevSlot,
        head.getPrevTerm(),
        prevHash,
        notNegative(head.getCommit(), "slot"),
        notNegative(head.getRound(), "round"),
        age == 0 ? Long.MAX_VALUE : age - 1,
        notNegative(head.getEchoedRound(), "round"),
        notNegative(head.getPauseNanos(), "pause"),
        entries);
  }

  private static List<FaultySlot> decodeFaultySlots(List<FaultyHead> heads)
      throws MalformedMessage {
    List<FaultySlot> slots = new ArrayList<>(heads.size());
    for (FaultyHead head : heads) {
      slots.add(
          new FaultySlot(
              notNegative(head.getSlot(), "slot"),
              notNegative(head.getTerm(), "term"),
              hash(head.getHash())));
    }
    return slots;
  }

  private static FetchReply decodeFetchReply(
      long term, FetchReplyHead head, List<byte[]> attachments) throws MalformedMessage {
    List<Entry> entries = WireValues.entries(attachments, term, (_, _) -> true);
    return new FetchReply(
        term,
        entries,
        decodeFaultySlots(head.getAbsentList()),
        decodeFaultySlots(head.getDamagedList()),
        decodeFaultySlots(head.getCompactedList()));
  }

  private static AppendReject decodeAppendReject(long term, AppendRejectHead head)
      throws MalformedMessage {
    return new AppendReject(
        term,
        notNegative(head.getPrevSlot(), "slot"),
        notNegative(head.getHintSlot(), "slot"),
        notNegative(head.getHintTerm(), "term"),
        notNegative(head.getLastSlot(), "slot"),
        notNegative(head.getRound(), "round"));
  }

  private static InstallSnapshot decodeInstallSnapshot(
      long term, SnapshotChunkHead head, List<byte[]> attachments) throws MalformedMessage {
    SnapshotRef snapshot = decodeSnapshot(head.getSnapshot().toByteArray());
    long offset = head.getOffset();
    return new InstallSnapshot(term, snapshot, offset, chunk(snapshot, offset, attachments));
  }
}
