// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.codec;

import static io.quorate.core.port.WireValues.chunk;
import static io.quorate.core.port.WireValues.decodeSnapshot;
import static io.quorate.core.port.WireValues.encodeSnapshot;
import static io.quorate.core.port.WireValues.frames;
import static io.quorate.core.port.WireValues.notNegative;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.core.group.GroupView;
import io.quorate.core.log.Entry;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.MessageCodec;
import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.vsr.codec.proto.CommitHead;
import io.quorate.vsr.codec.proto.CommitOkHead;
import io.quorate.vsr.codec.proto.DoViewChangeHead;
import io.quorate.vsr.codec.proto.GetMembersHead;
import io.quorate.vsr.codec.proto.GetPreparesHead;
import io.quorate.vsr.codec.proto.MembersHead;
import io.quorate.vsr.codec.proto.PrepareHead;
import io.quorate.vsr.codec.proto.PrepareOkHead;
import io.quorate.vsr.codec.proto.PreparesHead;
import io.quorate.vsr.codec.proto.ReadIndexHead;
import io.quorate.vsr.codec.proto.ReadIndexReplyHead;
import io.quorate.vsr.codec.proto.RecoveryHead;
import io.quorate.vsr.codec.proto.RecoveryResponseHead;
import io.quorate.vsr.codec.proto.RequestStartViewHead;
import io.quorate.vsr.codec.proto.StartViewChangeHead;
import io.quorate.vsr.codec.proto.StartViewHead;
import io.quorate.vsr.codec.proto.StateAckHead;
import io.quorate.vsr.codec.proto.StateChunkHead;
import io.quorate.vsr.codec.proto.VsrHead;
import io.quorate.vsr.message.LogSummary;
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
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes VSR messages as a protobuf header with entries or snapshot bytes attached. Stateless and
 * thread-safe. Decoding verifies that log summaries are valid, and that entries are intact,
 * contiguous, and not from a later view than the sender's.
 */
public final class VsrCodec implements MessageCodec {
  @Override
  public WireMessage encode(ProtocolMessage message) {
    if (!(message instanceof VsrMessage vsr)) {
      throw new IllegalArgumentException(message.name() + " is not a VSR message");
    }
    VsrHead.Builder head = VsrHead.newBuilder().setView(vsr.view());
    List<byte[]> attachments = List.of();
    switch (vsr) {
      case Prepare prepare -> {
        head.setPrepare(PrepareHead.newBuilder().setCommit(prepare.commit()));
        attachments = List.of(prepare.entry().frame());
      }
      case PrepareOk ok -> {
        PrepareOkHead.Builder part =
            PrepareOkHead.newBuilder().setOp(ok.op()).setCheckpoint(ok.checkpoint());
        HeaderCodec.setHashIfPresent(ok.hash(), part::setHash);
        head.setPrepareOk(part);
      }
      case Commit commit -> head.setCommit(commit(commit));
      case CommitOk ok -> head.setCommitOk(commitOk(ok));
      case StartViewChange vote ->
          head.setStartViewChange(
              StartViewChangeHead.newBuilder()
                  .setProposed(vote.proposed())
                  .setYields(vote.yields()));
      case DoViewChange change ->
          head.setDoViewChange(
              DoViewChangeHead.newBuilder()
                  .setLastNormalView(change.lastNormalView())
                  .setCommit(change.commit())
                  .setLog(HeaderCodec.encode(change.log()))
                  .setBodies(change.bodies())
                  .addAllFaulty(change.faulty())
                  .addAllIncarnations(HeaderCodec.encode(change.recoveryCounts())));
      case StartView start ->
          head.setStartView(
              StartViewHead.newBuilder()
                  .setCommit(start.commit())
                  .setLog(HeaderCodec.encode(start.log()))
                  .setNonce(start.nonce()));
      case RequestStartView request ->
          head.setRequestStartView(RequestStartViewHead.newBuilder().setNonce(request.nonce()));
      case Recovery request ->
          head.setRecovery(
              RecoveryHead.newBuilder()
                  .setIncarnation(request.recoveryCount())
                  .setNonce(request.nonce()));
      case RecoveryResponse response -> head.setRecoveryResponse(response(response));
      case GetState request ->
          head.setGetPrepares(
              GetPreparesHead.newBuilder()
                  .setFromOp(request.fromOp())
                  .setThroughOp(request.throughOp() == Long.MAX_VALUE ? 0 : request.throughOp()));
      case NewState newState -> {
        head.setPrepares(PreparesHead.getDefaultInstance());
        attachments = frames(newState.entries());
      }
      case StateChunk chunk -> {
        head.setStateChunk(
            StateChunkHead.newBuilder()
                .setSnapshot(ByteString.copyFrom(encodeSnapshot(chunk.snapshot())))
                .setOffset(chunk.offset()));
        attachments = List.of(chunk.bytes());
      }
      case StateAck ack ->
          head.setStateAck(
              StateAckHead.newBuilder()
                  .setSnapshotId(ack.snapshotId())
                  .setNextOffset(ack.nextOffset()));
      case Members announcement ->
          head.setMembers(
              MembersHead.newBuilder()
                  .setGroup(ByteString.copyFrom(announcement.members().encode())));
      case GetMembers request -> head.setGetMembers(GetMembersHead.getDefaultInstance());
      case ReadIndex request ->
          head.setReadIndex(ReadIndexHead.newBuilder().setRequestId(request.requestId()));
      case ReadIndexReply reply ->
          head.setReadIndexReply(
              ReadIndexReplyHead.newBuilder().setRequestId(reply.requestId()).setOp(reply.op()));
    }
    return new WireMessage(head.build().toByteArray(), attachments);
  }

  private static RecoveryResponseHead response(RecoveryResponse response) {
    return RecoveryResponseHead.newBuilder()
        .setIncarnation(response.recoveryCount())
        .setNonce(response.nonce())
        .setGranted(response.granted())
        .setPrimary(response.primary())
        .addAllIncarnations(HeaderCodec.encode(response.recoveryCounts()))
        .build();
  }

  private static CommitHead commit(Commit commit) {
    return CommitHead.newBuilder()
        .setOp(commit.op())
        .setCommit(commit.commit())
        .setCheckpoint(commit.checkpoint())
        .setRound(commit.round())
        .setQuorumAgeNanos(
            commit.quorumAgeNanos() == Long.MAX_VALUE ? 0 : commit.quorumAgeNanos() + 1)
        .setEchoedRound(commit.echoedRound())
        .setPauseNanos(commit.pauseNanos())
        .build();
  }

  private static CommitOkHead commitOk(CommitOk ok) {
    CommitOkHead.Builder part =
        CommitOkHead.newBuilder()
            .setOp(ok.op())
            .setCheckpoint(ok.checkpoint())
            .setRound(ok.round())
            .setDiskFull(ok.diskFull());
    HeaderCodec.setHashIfPresent(ok.hash(), part::setHash);
    return part.build();
  }

  private static Members decodeMembers(long view, MembersHead head) throws MalformedMessage {
    try {
      return new Members(view, GroupView.decode(head.getGroup().toByteArray()));
    } catch (RuntimeException e) {
      throw new MalformedMessage("cannot decode the group configuration", e);
    }
  }

  @Override
  public ProtocolMessage decode(WireMessage wire) throws MalformedMessage {
    VsrHead head;
    try {
      head = VsrHead.parseFrom(wire.head());
    } catch (InvalidProtocolBufferException e) {
      throw new MalformedMessage("cannot parse the VSR message header", e);
    }
    long view = notNegative(head.getView(), "view");
    boolean hasPayload = head.hasPrepare() || head.hasPrepares() || head.hasStateChunk();
    if (!hasPayload && !wire.attachments().isEmpty()) {
      throw new MalformedMessage(
          "unexpected attachments in a message of type " + head.getKindCase());
    }
    return switch (head.getKindCase()) {
      case START_VIEW_CHANGE -> decodeStartViewChange(view, head.getStartViewChange());
      case DO_VIEW_CHANGE -> decodeDoViewChange(view, head.getDoViewChange());
      case START_VIEW -> decodeStartView(view, head.getStartView());
      case REQUEST_START_VIEW -> new RequestStartView(view, head.getRequestStartView().getNonce());
      case PREPARE -> decodePrepare(view, head.getPrepare(), wire.attachments());
      case PREPARE_OK ->
          new PrepareOk(
              view,
              notNegative(head.getPrepareOk().getOp(), "op"),
              head.getPrepareOk().hasHash()
                  ? HeaderCodec.decodeHash(head.getPrepareOk().getHash())
                  : null,
              notNegative(head.getPrepareOk().getCheckpoint(), "op"));
      case COMMIT -> commit(view, head.getCommit());
      case COMMIT_OK -> commitOk(view, head.getCommitOk());
      case RECOVERY ->
          new Recovery(
              view,
              HeaderCodec.requirePositive(head.getRecovery().getIncarnation(), "incarnation"),
              head.getRecovery().getNonce());
      case RECOVERY_RESPONSE -> response(view, head.getRecoveryResponse());
      case GET_PREPARES -> decodeGetState(view, head.getGetPrepares());
      case PREPARES -> new NewState(view, HeaderCodec.decodeEntries(view, wire.attachments()));
      case STATE_CHUNK -> decodeStateChunk(view, head.getStateChunk(), wire.attachments());
      case STATE_ACK ->
          new StateAck(
              view,
              head.getStateAck().getSnapshotId(),
              notNegative(head.getStateAck().getNextOffset(), "offset"));
      case MEMBERS -> decodeMembers(view, head.getMembers());
      case GET_MEMBERS -> new GetMembers(view);
      case READ_INDEX -> new ReadIndex(view, head.getReadIndex().getRequestId());
      case READ_INDEX_REPLY ->
          new ReadIndexReply(
              view,
              head.getReadIndexReply().getRequestId(),
              notNegative(head.getReadIndexReply().getOp(), "op"));
      case KIND_NOT_SET ->
          throw new MalformedMessage(
              "unknown message type; the sender may be running a newer release");
    };
  }

  private static RecoveryResponse response(long view, RecoveryResponseHead head)
      throws MalformedMessage {
    return new RecoveryResponse(
        view,
        HeaderCodec.requirePositive(head.getIncarnation(), "incarnation"),
        head.getNonce(),
        head.getGranted(),
        head.getPrimary(),
        HeaderCodec.decodeRecoveryCounts(head.getIncarnationsList()));
  }

  private static GetState decodeGetState(long view, GetPreparesHead head) throws MalformedMessage {
    long through = notNegative(head.getThroughOp(), "op");
    return new GetState(
        view, notNegative(head.getFromOp(), "op"), through == 0 ? Long.MAX_VALUE : through);
  }

  private static StartViewChange decodeStartViewChange(long view, StartViewChangeHead head)
      throws MalformedMessage {
    if (head.getProposed() <= view) {
      throw new MalformedMessage(
          "proposed view " + head.getProposed() + " must be greater than current view " + view);
    }
    return new StartViewChange(view, head.getProposed(), head.getYields());
  }

  private static DoViewChange decodeDoViewChange(long view, DoViewChangeHead head)
      throws MalformedMessage {
    LogSummary log = HeaderCodec.decodeLogSummary(head.getLog());
    long lastNormalView = notNegative(head.getLastNormalView(), "view");
    long commit = notNegative(head.getCommit(), "op");
    long lastStoredOp = notNegative(head.getBodies(), "op");
    if (lastNormalView > view
        || commit > lastStoredOp
        || lastStoredOp < log.base()
        || lastStoredOp > log.op()) {
      throw new MalformedMessage(
          "inconsistent DoViewChange: last normal view "
              + lastNormalView
              + ", view "
              + view
              + ", commit "
              + commit
              + ", last stored op "
              + lastStoredOp
              + ", ops "
              + (log.base() + 1)
              + ".."
              + log.op());
    }
    List<Long> faulty = new ArrayList<>(head.getFaultyCount());
    long before = log.base();
    for (long op : head.getFaultyList()) {
      if (op <= before || op > lastStoredOp) {
        throw new MalformedMessage(
            "faulty op "
                + op
                + " is out of order or outside the range "
                + (log.base() + 1)
                + ".."
                + lastStoredOp);
      }
      faulty.add(op);
      before = op;
    }
    return new DoViewChange(
        view,
        lastNormalView,
        commit,
        log,
        lastStoredOp,
        faulty,
        HeaderCodec.decodeRecoveryCounts(head.getIncarnationsList()));
  }

  private static StartView decodeStartView(long view, StartViewHead head) throws MalformedMessage {
    LogSummary log = HeaderCodec.decodeLogSummary(head.getLog());
    long commit = notNegative(head.getCommit(), "op");
    if (commit < log.base() || commit > log.op() || log.lastView() > view) {
      throw new MalformedMessage(
          "inconsistent StartView: commit "
              + commit
              + ", ops "
              + (log.base() + 1)
              + ".."
              + log.op()
              + ", view "
              + view);
    }
    return new StartView(view, commit, log, head.getNonce());
  }

  private static Prepare decodePrepare(long view, PrepareHead head, List<byte[]> attachments)
      throws MalformedMessage {
    List<Entry> entries = HeaderCodec.decodeEntries(view, attachments);
    if (entries.size() != 1) {
      throw new MalformedMessage("Prepare must have exactly one op, but has " + entries.size());
    }
    return new Prepare(view, notNegative(head.getCommit(), "op"), entries.get(0));
  }

  private static Commit commit(long view, CommitHead head) throws MalformedMessage {
    long age = notNegative(head.getQuorumAgeNanos(), "age");
    long op = notNegative(head.getOp(), "op");
    long commit = notNegative(head.getCommit(), "op");
    if (commit > op) {
      throw new MalformedMessage("commit-number " + commit + " exceeds op-number " + op);
    }
    return new Commit(
        view,
        op,
        commit,
        notNegative(head.getCheckpoint(), "op"),
        notNegative(head.getRound(), "round"),
        age == 0 ? Long.MAX_VALUE : age - 1,
        notNegative(head.getEchoedRound(), "round"),
        notNegative(head.getPauseNanos(), "pause"));
  }

  private static CommitOk commitOk(long view, CommitOkHead head) throws MalformedMessage {
    return new CommitOk(
        view,
        notNegative(head.getOp(), "op"),
        head.hasHash() ? HeaderCodec.decodeHash(head.getHash()) : null,
        notNegative(head.getCheckpoint(), "op"),
        notNegative(head.getRound(), "round"),
        head.getDiskFull());
  }

  private static StateChunk decodeStateChunk(
      long view, StateChunkHead head, List<byte[]> attachments) throws MalformedMessage {
    SnapshotRef snapshot = decodeSnapshot(head.getSnapshot().toByteArray());
    long offset = head.getOffset();
    return new StateChunk(view, snapshot, offset, chunk(snapshot, offset, attachments));
  }
}
