// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.verify;

import io.quorate.api.NodeId;
import io.quorate.core.balance.LeaderBalanceMessage;
import io.quorate.core.log.Bytes;
import io.quorate.core.port.MessageCodec;
import io.quorate.core.port.MessageCodec.MalformedMessage;
import io.quorate.core.port.MessageCodec.WireMessage;
import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.core.quorum.IndirectPing;
import io.quorate.core.sleep.SleepMessage;
import io.quorate.core.time.ClockReading;
import io.quorate.core.verify.VerificationMessage.Request;
import io.quorate.core.verify.VerificationMessage.Response;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Encodes all messages between replicas: those of a backend, {@link LeaderBalanceMessage} and
 * {@link VerificationMessage}. A verification message has this layout:
 *
 * <pre>
 * offset  bytes
 *      0      8  a zero byte, with which no protobuf message starts, and "verify1"
 *      8     32  the request: slot, from, to, slot of the digest
 *     40      4  responses only: version
 *     44     20  digest: slot, index, value
 *     64      4  number of samples
 *     68         samples: index (8), sum (4)
 * </pre>
 *
 * <p>A state request consists of a zero byte, "states1" and a slot (8). A response adds the hash
 * (8). A {@link VerificationMessage.NewestSnapshot} has the same start, slot and hash, and then the
 * version (8).
 *
 * <p>A balance message starts with a zero byte and "prefer1". An offer continues with its
 * fingerprint (8) and slot (8). A sleep message starts with a zero byte and "asleep1", followed by
 * the epoch (8), slot (8) and round-trip time (8) unless it is a wake-up.
 *
 * <p>An {@link IndirectPing} consists of a zero byte, "relays1", the hop (1) and the target's name.
 * A {@link ClockReading} consists of a zero byte, "clocks1" and its two times (8 each).
 */
public record PeerMessageCodec(MessageCodec backend) implements MessageCodec {
  private static final long MAGIC = 0x31_79_66_69_72_65_76_00L;
  private static final long BALANCE_MAGIC = 0x31_72_65_66_65_72_70_00L;
  private static final long STATE_MAGIC = 0x31_73_65_74_61_74_73_00L;
  private static final long SLEEP_MAGIC = 0x31_70_65_65_6c_73_61_00L;
  private static final long CLOCK_MAGIC = 0x31_73_6b_63_6f_6c_63_00L;
  private static final long PING_MAGIC = 0x31_73_79_61_6c_65_72_00L;
  private static final int PING_TARGET_AT = 9;
  private static final int CLOCK_BYTES = 24;
  private static final int WAKE_BYTES = 8;
  private static final int SLEEP_BYTES = 32;
  private static final int STATE_REQUEST_BYTES = 16;
  private static final int STATE_RESPONSE_BYTES = 24;
  private static final int SNAPSHOT_BYTES = 32;
  private static final int HOLD_BYTES = 8;
  private static final int OFFER_BYTES = 24;
  private static final int REQUEST_BYTES = 40;
  private static final int SAMPLES_AT = 64;

  @Override
  public WireMessage encode(ProtocolMessage message) {
    if (message instanceof Request request) {
      byte[] head = new byte[REQUEST_BYTES];
      write(request, ByteBuffer.wrap(head).order(ByteOrder.LITTLE_ENDIAN));
      return new WireMessage(head, List.of());
    }
    if (message instanceof Response response) {
      byte[] head = new byte[SAMPLES_AT + ResultHashSample.sizeBytes(response.samples())];
      ByteBuffer out = ByteBuffer.wrap(head).order(ByteOrder.LITTLE_ENDIAN);
      write(response.request(), out);
      StateDigest digest = response.digest();
      out.putInt(response.version());
      out.putLong(digest.slot()).putLong(digest.index()).putInt(digest.value());
      ResultHashSample.write(response.samples(), out);
      return new WireMessage(head, List.of());
    }
    if (message instanceof LeaderBalanceMessage) {
      return message instanceof LeaderBalanceMessage.Offer offer
          ? ofLongs(BALANCE_MAGIC, offer.fingerprint(), offer.slot())
          : ofLongs(BALANCE_MAGIC);
    }
    if (message instanceof VerificationMessage.StateRequest request) {
      return ofLongs(STATE_MAGIC, request.minSlot());
    }
    if (message instanceof VerificationMessage.StateResponse response) {
      return ofLongs(STATE_MAGIC, response.slot(), response.hash());
    }
    if (message instanceof VerificationMessage.NewestSnapshot snapshot) {
      return ofLongs(STATE_MAGIC, snapshot.slot(), snapshot.checksum(), snapshot.version());
    }
    if (message instanceof SleepMessage) {
      return message instanceof SleepMessage.Sleep sleep
          ? ofLongs(SLEEP_MAGIC, sleep.epoch(), sleep.slot(), sleep.roundTripNanos())
          : ofLongs(SLEEP_MAGIC);
    }
    if (message instanceof ClockReading reading) {
      return ofLongs(CLOCK_MAGIC, reading.wallNanos(), reading.consensusNanos());
    }
    if (message instanceof IndirectPing ping) {
      byte[] target = ping.target().value().getBytes(StandardCharsets.UTF_8);
      byte[] head = new byte[PING_TARGET_AT + target.length];
      Bytes.putLong(head, 0, PING_MAGIC);
      head[Long.BYTES] = (byte) ping.hop().ordinal();
      System.arraycopy(target, 0, head, PING_TARGET_AT, target.length);
      return new WireMessage(head, List.of());
    }
    return backend.encode(message);
  }

  private static WireMessage ofLongs(long... values) {
    byte[] head = new byte[values.length * Long.BYTES];
    for (int i = 0; i < values.length; i++) {
      Bytes.putLong(head, i * Long.BYTES, values[i]);
    }
    return new WireMessage(head, List.of());
  }

  private static void write(Request request, ByteBuffer out) {
    out.putLong(MAGIC)
        .putLong(request.slot())
        .putLong(request.from())
        .putLong(request.to())
        .putLong(request.digestSlot());
  }

  private static IndirectPing decodePing(byte[] head) throws MalformedMessage {
    String target =
        new String(head, PING_TARGET_AT, head.length - PING_TARGET_AT, StandardCharsets.UTF_8);
    try {
      return new IndirectPing(IndirectPing.Hop.values()[head[Long.BYTES]], NodeId.of(target));
    } catch (IndexOutOfBoundsException | IllegalArgumentException e) {
      throw new MalformedMessage("an indirect ping has an invalid hop or target", e);
    }
  }

  @Override
  public ProtocolMessage decode(WireMessage wire) throws MalformedMessage {
    byte[] head = wire.head();
    if (head.length == WAKE_BYTES && Bytes.getLong(head, 0) == SLEEP_MAGIC) {
      return new SleepMessage.Wake();
    }
    if (head.length == SLEEP_BYTES && Bytes.getLong(head, 0) == SLEEP_MAGIC) {
      return new SleepMessage.Sleep(
          Bytes.getLong(head, 8), Bytes.getLong(head, 16), Bytes.getLong(head, 24));
    }
    if (head.length == HOLD_BYTES && Bytes.getLong(head, 0) == BALANCE_MAGIC) {
      return new LeaderBalanceMessage.Hold();
    }
    if (head.length == OFFER_BYTES && Bytes.getLong(head, 0) == BALANCE_MAGIC) {
      return new LeaderBalanceMessage.Offer(Bytes.getLong(head, 8), Bytes.getLong(head, 16));
    }
    if (head.length == STATE_REQUEST_BYTES && Bytes.getLong(head, 0) == STATE_MAGIC) {
      return new VerificationMessage.StateRequest(Bytes.getLong(head, 8));
    }
    if (head.length == STATE_RESPONSE_BYTES && Bytes.getLong(head, 0) == STATE_MAGIC) {
      return new VerificationMessage.StateResponse(Bytes.getLong(head, 8), Bytes.getLong(head, 16));
    }
    if (head.length == SNAPSHOT_BYTES && Bytes.getLong(head, 0) == STATE_MAGIC) {
      return new VerificationMessage.NewestSnapshot(
          Bytes.getLong(head, 8), Bytes.getLong(head, 16), (int) Bytes.getLong(head, 24));
    }
    if (head.length == CLOCK_BYTES && Bytes.getLong(head, 0) == CLOCK_MAGIC) {
      return new ClockReading(Bytes.getLong(head, 8), Bytes.getLong(head, 16), false);
    }
    if (head.length > PING_TARGET_AT && Bytes.getLong(head, 0) == PING_MAGIC) {
      return decodePing(head);
    }
    if (head.length < REQUEST_BYTES || Bytes.getLong(head, 0) != MAGIC) {
      return backend.decode(wire);
    }
    ByteBuffer in = ByteBuffer.wrap(head).order(ByteOrder.LITTLE_ENDIAN);
    in.position(Long.BYTES);
    Request request = new Request(in.getLong(), in.getLong(), in.getLong(), in.getLong());
    if (!in.hasRemaining()) {
      return request;
    }
    try {
      int version = in.getInt();
      StateDigest digest = new StateDigest(in.getLong(), in.getLong(), in.getInt());
      return new Response(request, ResultHashSample.read(in), version, digest);
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      throw new MalformedMessage("a result verification response is truncated", e);
    }
  }
}
