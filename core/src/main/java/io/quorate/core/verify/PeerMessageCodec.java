// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.verify;

import io.quorate.api.NodeId;
import io.quorate.core.balance.LeaderBalanceMessage.Hold;
import io.quorate.core.balance.LeaderBalanceMessage.Offer;
import io.quorate.core.log.ByteReader;
import io.quorate.core.log.ByteWriter;
import io.quorate.core.log.Bytes;
import io.quorate.core.port.MessageCodec;
import io.quorate.core.port.MessageCodec.MalformedMessage;
import io.quorate.core.port.MessageCodec.WireMessage;
import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.core.protocol.ServingReport;
import io.quorate.core.protocol.ServingState;
import io.quorate.core.quorum.IndirectPing;
import io.quorate.core.sleep.SleepMessage.Sleep;
import io.quorate.core.sleep.SleepMessage.Wake;
import io.quorate.core.time.ClockReading;
import io.quorate.core.verify.VerificationMessage.NewestSnapshot;
import io.quorate.core.verify.VerificationMessage.Request;
import io.quorate.core.verify.VerificationMessage.Response;
import io.quorate.core.verify.VerificationMessage.StateRequest;
import io.quorate.core.verify.VerificationMessage.StateResponse;
import java.util.List;

/**
 * Encodes all messages between replicas. A message of the runtime, such as a {@link
 * VerificationMessage}, starts with eight marker bytes, because a backend may use any encoding. One
 * byte for its type and its fields follow.
 */
public record PeerMessageCodec(MessageCodec backend) implements MessageCodec {
  /** A zero byte, with which no protobuf message starts, and "runtime". */
  private static final long MARKER = 0x65_6d_69_74_6e_75_72_00L;

  private enum Type {
    REQUEST,
    RESPONSE,
    STATE_REQUEST,
    STATE_RESPONSE,
    NEWEST_SNAPSHOT,
    HOLD,
    OFFER,
    WAKE,
    SLEEP,
    CLOCK,
    SERVING,
    PING
  }

  @Override
  public WireMessage encode(ProtocolMessage message) {
    ByteWriter out =
        switch (message) {
          case Request request -> write(Type.REQUEST, request);
          case Response response -> write(response);
          case StateRequest request -> start(Type.STATE_REQUEST).putLong(request.minSlot());
          case StateResponse state ->
              start(Type.STATE_RESPONSE).putLong(state.slot()).putLong(state.hash());
          case NewestSnapshot(long slot, long checksum, int version) ->
              start(Type.NEWEST_SNAPSHOT).putLong(slot).putLong(checksum).putInt(version);
          case Hold _ -> start(Type.HOLD);
          case Offer offer -> start(Type.OFFER).putLong(offer.fingerprint()).putLong(offer.slot());
          case Wake _ -> start(Type.WAKE);
          case Sleep(long epoch, long slot, long roundTripNanos) ->
              start(Type.SLEEP).putLong(epoch).putLong(slot).putLong(roundTripNanos);
          case ClockReading clock ->
              start(Type.CLOCK).putLong(clock.wallNanos()).putLong(clock.consensusNanos());
          case ServingReport report ->
              start(Type.SERVING).putByte(report.state().ordinal()).putLong(report.slot());
          case IndirectPing ping ->
              start(Type.PING).putByte(ping.hop().ordinal()).putName(ping.target().value());
          default -> null;
        };
    return out == null ? backend.encode(message) : new WireMessage(out.toBytes(), List.of());
  }

  private static ByteWriter start(Type type) {
    return new ByteWriter().putLong(MARKER).putByte(type.ordinal());
  }

  private static ByteWriter write(Type type, Request request) {
    ByteWriter out = start(type).putLong(request.slot());
    return out.putLong(request.from()).putLong(request.to()).putLong(request.digestSlot());
  }

  private static ByteWriter write(Response response) {
    ByteWriter out = write(Type.RESPONSE, response.request());
    ResultHashSample.write(response.samples(), out);
    response.digest().writeTo(out.putInt(response.version()));
    return out;
  }

  @Override
  public ProtocolMessage decode(WireMessage wire) throws MalformedMessage {
    byte[] head = wire.head();
    if (head.length < Long.BYTES || Bytes.getLong(head, 0) != MARKER) {
      return backend.decode(wire);
    }
    try {
      var in = ByteReader.of(head, "the message");
      var _ = in.skip(Long.BYTES);
      return read(in);
    } catch (IllegalArgumentException e) {
      throw new MalformedMessage(String.valueOf(e.getMessage()), e);
    }
  }

  private static ProtocolMessage read(ByteReader<IllegalArgumentException> in) {
    return switch (in.getEnum(Type.values())) {
      case REQUEST -> readRequest(in);
      case RESPONSE ->
          new Response(
              readRequest(in), ResultHashSample.read(in), in.getInt(), StateDigest.read(in));
      case STATE_REQUEST -> new StateRequest(in.getLong());
      case STATE_RESPONSE -> new StateResponse(in.getLong(), in.getLong());
      case NEWEST_SNAPSHOT -> new NewestSnapshot(in.getLong(), in.getLong(), in.getInt());
      case HOLD -> new Hold();
      case OFFER -> new Offer(in.getLong(), in.getLong());
      case WAKE -> new Wake();
      case SLEEP -> new Sleep(in.getLong(), in.getLong(), in.getLong());
      case CLOCK -> new ClockReading(in.getLong(), in.getLong(), false);
      case SERVING -> new ServingReport(in.getEnum(ServingState.values()), in.getLong());
      case PING -> new IndirectPing(in.getEnum(IndirectPing.Hop.values()), NodeId.of(in.getName()));
    };
  }

  private static Request readRequest(ByteReader<IllegalArgumentException> in) {
    return new Request(in.getLong(), in.getLong(), in.getLong(), in.getLong());
  }
}
