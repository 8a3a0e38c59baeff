// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.verify;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.api.NodeId;
import io.quorate.core.balance.LeaderBalanceMessage;
import io.quorate.core.balance.LeaderBalanceMessage.Hold;
import io.quorate.core.balance.LeaderBalanceMessage.Offer;
import io.quorate.core.log.ByteReader;
import io.quorate.core.log.ByteWriter;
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
import org.jspecify.annotations.Nullable;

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
 * A {@link ClockReading} consists of a zero byte, "clocks1" and its two times (8 each). A {@link
 * ServingReport} consists of a zero byte, "serves1", the state (1) and the slot (8).
 */
public record PeerMessageCodec(MessageCodec backend) implements MessageCodec {
  private static final long MAGIC = 0x31_79_66_69_72_65_76_00L;
  private static final long BALANCE_MAGIC = 0x31_72_65_66_65_72_70_00L;
  private static final long STATE_MAGIC = 0x31_73_65_74_61_74_73_00L;
  private static final long SLEEP_MAGIC = 0x31_70_65_65_6c_73_61_00L;
  private static final long CLOCK_MAGIC = 0x31_73_6b_63_6f_6c_63_00L;
  private static final long SERVING_MAGIC = 0x31_73_65_76_72_65_73_00L;
  private static final long PING_MAGIC = 0x31_73_79_61_6c_65_72_00L;

  @Override
  public WireMessage encode(ProtocolMessage message) {
    ByteWriter out =
        switch (message) {
          case Request request -> write(request);
          case Response response -> write(response);
          case StateRequest request -> start(STATE_MAGIC).putLong(request.minSlot());
          case StateResponse state ->
              start(STATE_MAGIC).putLong(state.slot()).putLong(state.hash());
          case NewestSnapshot(long slot, long checksum, int version) ->
              start(STATE_MAGIC).putLong(slot).putLong(checksum).putLong(version);
          case Hold _ -> start(BALANCE_MAGIC);
          case Offer offer ->
              start(BALANCE_MAGIC).putLong(offer.fingerprint()).putLong(offer.slot());
          case Wake _ -> start(SLEEP_MAGIC);
          case Sleep(long epoch, long slot, long roundTripNanos) ->
              start(SLEEP_MAGIC).putLong(epoch).putLong(slot).putLong(roundTripNanos);
          case ClockReading clock ->
              start(CLOCK_MAGIC).putLong(clock.wallNanos()).putLong(clock.consensusNanos());
          case ServingReport report ->
              start(SERVING_MAGIC).putByte(report.state().ordinal()).putLong(report.slot());
          case IndirectPing ping ->
              start(PING_MAGIC)
                  .putByte(ping.hop().ordinal())
                  .putRaw(ping.target().value().getBytes(UTF_8));
          default -> null;
        };
    return out == null ? backend.encode(message) : new WireMessage(out.toBytes(), List.of());
  }

  private static ByteWriter start(long magic) {
    return new ByteWriter().putLong(magic);
  }

  private static ByteWriter write(Request request) {
    ByteWriter out = start(MAGIC).putLong(request.slot());
    return out.putLong(request.from()).putLong(request.to()).putLong(request.digestSlot());
  }

  private static ByteWriter write(Response response) {
    ByteWriter out = write(response.request()).putInt(response.version());
    response.digest().writeTo(out);
    ResultHashSample.write(response.samples(), out);
    return out;
  }

  @Override
  public ProtocolMessage decode(WireMessage wire) throws MalformedMessage {
    byte[] head = wire.head();
    if (head.length < Long.BYTES || head[0] != 0) {
      return backend.decode(wire);
    }
    try {
      ProtocolMessage message = read(ByteReader.of(head, "the message"));
      return message == null ? backend.decode(wire) : message;
    } catch (IllegalArgumentException e) {
      throw new MalformedMessage(String.valueOf(e.getMessage()), e);
    }
  }

  /** Returns null if the message belongs to the backend. */
  private static @Nullable ProtocolMessage read(ByteReader<IllegalArgumentException> in) {
    long magic = in.getLong();
    if (magic == SLEEP_MAGIC) {
      return in.remaining() == 0 ? new Wake() : new Sleep(in.getLong(), in.getLong(), in.getLong());
    }
    if (magic == BALANCE_MAGIC) {
      return in.remaining() == 0 ? new Hold() : new Offer(in.getLong(), in.getLong());
    }
    if (magic == STATE_MAGIC) {
      return switch (in.remaining() / Long.BYTES) {
        case 1 -> new StateRequest(in.getLong());
        case 2 -> new StateResponse(in.getLong(), in.getLong());
        default -> new NewestSnapshot(in.getLong(), in.getLong(), (int) in.getLong());
      };
    }
    if (magic == CLOCK_MAGIC) {
      return new ClockReading(in.getLong(), in.getLong(), false);
    }
    if (magic == SERVING_MAGIC) {
      return new ServingReport(readEnum(in, ServingState.values()), in.getLong());
    }
    if (magic == PING_MAGIC) {
      return readPing(in);
    }
    return magic == MAGIC ? readVerification(in) : null;
  }

  private static IndirectPing readPing(ByteReader<IllegalArgumentException> in) {
    IndirectPing.Hop hop = readEnum(in, IndirectPing.Hop.values());
    return new IndirectPing(hop, NodeId.of(new String(in.getRaw(in.remaining()), UTF_8)));
  }

  private static <E extends Enum<E>> E readEnum(
      ByteReader<IllegalArgumentException> in, E[] values) {
    int ordinal = in.getByte();
    if (ordinal >= values.length) {
      String type = values[0].getDeclaringClass().getSimpleName();
      throw new IllegalArgumentException("the message has the unknown " + type + " " + ordinal);
    }
    return values[ordinal];
  }

  private static VerificationMessage readVerification(ByteReader<IllegalArgumentException> in) {
    Request request = new Request(in.getLong(), in.getLong(), in.getLong(), in.getLong());
    if (in.remaining() == 0) {
      return request;
    }
    int version = in.getInt();
    StateDigest digest = StateDigest.read(in);
    return new Response(request, ResultHashSample.read(in), version, digest);
  }
}
