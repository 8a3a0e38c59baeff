// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.codec;

import io.grpc.MethodDescriptor;
import io.quorate.core.log.Bytes;
import io.quorate.core.log.Checksums;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;

/**
 * Serializes the frames between a client and a replica. See {@link RecordBatch} for the layout of
 * calls.
 */
final class CallFrameMarshaller implements MethodDescriptor.Marshaller<CallFrame> {

  @Override
  public InputStream stream(CallFrame frame) {
    return switch (frame) {
      case CallFrame.Hello hello -> PeerFrameMarshaller.encodeHello(hello.message());
      case CallFrame.Batch traffic -> {
        RecordBatch records = traffic.records();
        records.writePrefix();
        yield new FrameStream(new byte[][] {records.bytes()}, records.length());
      }
      case CallFrame.Malformed malformed ->
          throw new IllegalArgumentException(
              "cannot send a malformed frame: " + malformed.reason());
    };
  }

  @Override
  public CallFrame parse(InputStream in) {
    byte[] bytes;
    try {
      // For gRPC's streams, available() is the exact remaining length.
      bytes = PeerFrameMarshaller.readExactly(in, in.available());
    } catch (IOException e) {
      throw new UncheckedIOException("failed to read a buffered gRPC frame", e);
    }
    if (bytes.length < PeerFrameMarshaller.PREFIX_BYTES) {
      return new CallFrame.Malformed("a truncated frame of " + bytes.length + " bytes");
    }
    int crc =
        Checksums.crc32c(
            bytes,
            PeerFrameMarshaller.PREFIX_BYTES,
            bytes.length - PeerFrameMarshaller.PREFIX_BYTES);
    if (Bytes.getInt(bytes, PeerFrameMarshaller.CRC_AT) != crc) {
      return new CallFrame.Malformed("a frame with an invalid checksum");
    }
    return switch (bytes[0]) {
      case PeerFrameMarshaller.HELLO ->
          new CallFrame.Hello(
              Arrays.copyOfRange(bytes, PeerFrameMarshaller.PREFIX_BYTES, bytes.length));
      case PeerFrameMarshaller.MESSAGES -> {
        RecordBatch records = RecordBatch.wrap(bytes);
        yield records.isWellFormed()
            ? new CallFrame.Batch(records)
            : new CallFrame.Malformed("a frame with invalid record lengths");
      }
      default -> new CallFrame.Malformed("a frame of unknown type " + bytes[0]);
    };
  }
}
