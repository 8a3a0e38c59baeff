// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.mux;

import com.google.common.io.ByteStreams;
import io.grpc.Status;
import io.quorate.core.log.Bytes;
import io.quorate.core.log.Checksums;
import io.quorate.grpc.codec.StreamType;
import io.quorate.grpc.proto.StreamEnd;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Encodes and parses the frames of a shared stream. A frame is a sequence of packets.
 *
 * <pre>
 * offset  bytes  of each packet
 *      0      1  type
 *      1      8  number of the virtual stream, which is never reused
 *      9      4  length of the body
 *     13      4  CRC32C of the fields above, so that damage cannot redirect a message
 *     17         body: group name | message | number of bytes (8) | StreamEnd | congestion in ns (8)
 * </pre>
 */
final class PacketCodec {
  static final int OPEN = 1;
  static final int ACCEPT = 2;
  static final int DATA = 3;
  static final int CREDIT = 4;
  static final int END = 5;
  static final int HEARTBEAT = 6;

  static final int HEADER_BYTES = 17;
  private static final int STREAM_AT = 1;
  private static final int LENGTH_AT = 9;
  private static final int CRC_AT = 13;

  private PacketCodec() {}

  static byte[] header(int type, long stream, int bodyBytes) {
    byte[] header = new byte[HEADER_BYTES];
    header[0] = (byte) type;
    Bytes.putLong(header, STREAM_AT, stream);
    Bytes.putInt(header, LENGTH_AT, bodyBytes);
    Bytes.putInt(header, CRC_AT, Checksums.crc32c(header, 0, CRC_AT));
    return header;
  }

  static byte[] encodeLong(long value) {
    byte[] body = new byte[Long.BYTES];
    Bytes.putLong(body, 0, value);
    return body;
  }

  static byte[] encodeEnd(Status status) {
    return StreamEnd.newBuilder()
        .setCode(status.getCode().value())
        .setDescription(Objects.toString(status.getDescription(), ""))
        .build()
        .toByteArray();
  }

  static List<Packet> parse(StreamType carried, InputStream in) {
    List<Packet> packets = new ArrayList<>();
    byte[] header = new byte[HEADER_BYTES];
    try {
      while (in.available() > 0) {
        if (in.readNBytes(header, 0, HEADER_BYTES) < HEADER_BYTES
            || Bytes.getInt(header, CRC_AT) != Checksums.crc32c(header, 0, CRC_AT)) {
          throw new IOException("invalid header");
        }
        int length = Bytes.getInt(header, LENGTH_AT);
        if (length < 0 || length > in.available()) {
          throw new IOException("invalid length");
        }
        // A view, so that a message is parsed directly from gRPC's buffers.
        InputStream body = ByteStreams.limit(in, length);
        packets.add(parse(carried, header[0], Bytes.getLong(header, STREAM_AT), body));
        body.skipNBytes(body.available());
      }
    } catch (IOException | IllegalArgumentException e) {
      packets.add(new Packet.Malformed("a malformed packet: " + e.getMessage()));
    }
    return packets;
  }

  private static Packet parse(StreamType carried, int type, long stream, InputStream body)
      throws IOException {
    int length = body.available();
    return switch (type) {
      case OPEN ->
          new Packet.Open(stream, new String(body.readNBytes(length), StandardCharsets.US_ASCII));
      case ACCEPT -> new Packet.Accept(stream);
      case DATA -> new Packet.Data(stream, carried.parse(body), HEADER_BYTES + length);
      case CREDIT -> {
        if (length != Long.BYTES) {
          throw new IOException("invalid credit");
        }
        yield new Packet.Credit(stream, Bytes.getLong(body.readNBytes(length), 0));
      }
      case END -> {
        StreamEnd end = StreamEnd.parseFrom(body.readNBytes(length));
        yield new Packet.End(
            stream, Status.fromCodeValue(end.getCode()).withDescription(end.getDescription()));
      }
      case HEARTBEAT ->
          new Packet.Heartbeat(
              length == Long.BYTES ? Bytes.getLong(body.readNBytes(length), 0) : 0);
      default -> throw new IOException("unknown type " + type);
    };
  }
}
