// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.codec;

import static io.quorate.core.port.WireValues.notNegative;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.api.NodeId;
import io.quorate.core.log.Entry;
import io.quorate.core.port.MessageCodec;
import io.quorate.core.port.WireValues;
import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.s3.codec.proto.HandOverHead;
import io.quorate.s3.codec.proto.HeartbeatHead;
import io.quorate.s3.codec.proto.PingHead;
import io.quorate.s3.codec.proto.PongHead;
import io.quorate.s3.codec.proto.PushCreditHead;
import io.quorate.s3.codec.proto.PushHead;
import io.quorate.s3.codec.proto.ReadIndexHead;
import io.quorate.s3.codec.proto.ReadIndexReplyHead;
import io.quorate.s3.codec.proto.S3Head;
import io.quorate.s3.codec.proto.SilenceHead;
import io.quorate.s3.message.S3Message;
import io.quorate.s3.message.S3Message.HandOver;
import io.quorate.s3.message.S3Message.Heartbeat;
import io.quorate.s3.message.S3Message.Ping;
import io.quorate.s3.message.S3Message.Pong;
import io.quorate.s3.message.S3Message.Push;
import io.quorate.s3.message.S3Message.PushCredit;
import io.quorate.s3.message.S3Message.ReadIndex;
import io.quorate.s3.message.S3Message.ReadIndexReply;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Encodes S3 backend messages as a protobuf header with entries as attachments. Stateless and
 * thread-safe. Decoding verifies that an entry is intact and that its epoch is not later than the
 * sender's.
 */
public final class S3Codec implements MessageCodec {

  @Override
  public WireMessage encode(ProtocolMessage message) {
    if (!(message instanceof S3Message s3)) {
      throw new IllegalArgumentException(message.name() + " is not an S3 backend message");
    }
    S3Head.Builder head = S3Head.newBuilder().setEpoch(s3.epoch());
    List<byte[]> attachments = List.of();
    switch (s3) {
      case Push push -> {
        head.setPush(PushHead.newBuilder().setRootVersion(push.rootVersion()));
        attachments = List.of(push.entry().frame());
      }
      case Heartbeat heartbeat -> head.setHeartbeat(encodeHeartbeat(heartbeat));
      case PushCredit credit ->
          head.setPushCredit(
              PushCreditHead.newBuilder().setSlot(credit.slot()).setBytes(credit.bytes()));
      case ReadIndex request ->
          head.setReadIndex(ReadIndexHead.newBuilder().setRequestId(request.requestId()));
      case ReadIndexReply reply ->
          head.setReadIndexReply(
              ReadIndexReplyHead.newBuilder()
                  .setRequestId(reply.requestId())
                  .setSlot(reply.slot()));
      case HandOver handOver ->
          head.setHandOver(
              HandOverHead.newBuilder()
                  .setEnd(handOver.end())
                  .setSuccessor(handOver.successor().value()));
      case Ping _ -> head.setPing(PingHead.getDefaultInstance());
      case Pong pong ->
          head.setPong(
              PongHead.newBuilder()
                  .setHeard(pong.heard())
                  .setCommitted(pong.committed())
                  .setLog(pong.log()));
    }
    return new WireMessage(head.build().toByteArray(), attachments);
  }

  private static HeartbeatHead.Builder encodeHeartbeat(Heartbeat heartbeat) {
    HeartbeatHead.Builder head =
        HeartbeatHead.newBuilder()
            .setRootVersion(heartbeat.rootVersion())
            .setCommitted(heartbeat.committed())
            .setMembers(heartbeat.members())
            .setLog(heartbeat.log());
    heartbeat
        .silentMillis()
        .forEach((node, millis) ->
            head.addSilences(SilenceHead.newBuilder().setNode(node.value()).setMillis(millis)));
    return head;
  }

  @Override
  public ProtocolMessage decode(WireMessage wire) throws MalformedMessage {
    S3Head head;
    try {
      head = S3Head.parseFrom(wire.head());
    } catch (InvalidProtocolBufferException e) {
      throw new MalformedMessage("cannot parse the header as an S3 backend message", e);
    }
    long epoch = notNegative(head.getEpoch(), "epoch");
    S3Message message =
        switch (head.getKindCase()) {
          case PUSH -> decodePush(epoch, head.getPush(), wire.attachments());
          case HEARTBEAT ->
              new Heartbeat(
                  epoch,
                  notNegative(head.getHeartbeat().getRootVersion(), "version"),
                  notNegative(head.getHeartbeat().getCommitted(), "slot"),
                  head.getHeartbeat().getMembers(),
                  head.getHeartbeat().getLog(),
                  decodeSilentMillis(head.getHeartbeat()));
          case PUSH_CREDIT ->
              new PushCredit(
                  epoch,
                  notNegative(head.getPushCredit().getSlot(), "slot"),
                  notNegative(head.getPushCredit().getBytes(), "credit"));
          case READ_INDEX -> new ReadIndex(epoch, head.getReadIndex().getRequestId());
          case READ_INDEX_REPLY ->
              new ReadIndexReply(
                  epoch,
                  head.getReadIndexReply().getRequestId(),
                  notNegative(head.getReadIndexReply().getSlot(), "slot"));
          case HAND_OVER ->
              new HandOver(
                  epoch,
                  notNegative(head.getHandOver().getEnd(), "slot"),
                  decodeNodeId(head.getHandOver().getSuccessor()));
          case PING -> new Ping(epoch);
          case PONG ->
              new Pong(
                  epoch,
                  head.getPong().getHeard(),
                  notNegative(head.getPong().getCommitted(), "slot"),
                  head.getPong().getLog());
          case KIND_NOT_SET ->
              throw new MalformedMessage(
                  "unknown message type; the sender may be running a newer release");
        };
    if (!(message instanceof Push) && !wire.attachments().isEmpty()) {
      throw new MalformedMessage(message.name() + " has unexpected attachments");
    }
    return message;
  }

  private static Map<NodeId, Long> decodeSilentMillis(HeartbeatHead head) throws MalformedMessage {
    Map<NodeId, Long> silentMillis = new TreeMap<>();
    for (SilenceHead member : head.getSilencesList()) {
      silentMillis.put(decodeNodeId(member.getNode()), notNegative(member.getMillis(), "silence"));
    }
    return silentMillis;
  }

  private static Push decodePush(long epoch, PushHead head, List<byte[]> attachments)
      throws MalformedMessage {
    if (attachments.size() != 1) {
      throw new MalformedMessage("Push message has " + attachments.size() + " entries, expected 1");
    }
    Entry entry = WireValues.entry(attachments.get(0));
    if (entry.epoch() > epoch) {
      throw new MalformedMessage(
          entry + " has a later epoch than its Push message (epoch " + epoch + ")");
    }
    return new Push(epoch, notNegative(head.getRootVersion(), "version"), entry);
  }

  private static NodeId decodeNodeId(String name) throws MalformedMessage {
    try {
      return NodeId.of(name);
    } catch (IllegalArgumentException e) {
      throw new MalformedMessage("invalid node id", e);
    }
  }
}
