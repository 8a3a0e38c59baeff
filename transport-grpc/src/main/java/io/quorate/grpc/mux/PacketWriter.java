// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.mux;

import io.quorate.grpc.codec.FrameStream;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The sending half of a shared stream. Small packets are collected until the event loop has run its
 * queued tasks, so that one frame carries the messages of many groups. A large packet is passed to
 * gRPC at once, without a copy. Thread-safe.
 */
final class PacketWriter {
  private static final int SMALL_BYTES_MAX = 4 << 10;
  private static final int FRAME_BYTES_MAX = 32 << 10;

  private final Consumer<FrameStream> call;
  private final Executor loop;
  private final byte[] frame = new byte[FRAME_BYTES_MAX];
  private int length;
  private boolean flushScheduled;
  private boolean closed;

  /**
   * Creates a writer.
   *
   * @param call consumes a frame before it returns
   */
  PacketWriter(Consumer<FrameStream> call, Executor loop) {
    this.call = call;
    this.loop = loop;
  }

  void write(int type, long stream, byte[] body) {
    write(type, stream, FrameStream.of(body, body.length));
  }

  /** Sends a packet. The caller may reuse the body's arrays afterwards. */
  synchronized void write(int type, long stream, FrameStream body) {
    if (closed) {
      return;
    }
    FrameStream packet = body.withHeader(PacketCodec.header(type, stream, body.available()));
    int bytes = packet.available();
    if (bytes > Math.min(SMALL_BYTES_MAX, frame.length - length)) {
      flush();
      if (!closed) { // A failed flush closes this writer, and nothing may follow the lost frame.
        call.accept(packet);
      }
      return;
    }
    length += packet.read(frame, length, bytes);
    if (!flushScheduled) {
      flushScheduled = true;
      loop.execute(this::flush);
    }
  }

  private synchronized void flush() {
    flushScheduled = false;
    int bytes = length;
    length = 0;
    if (bytes > 0) {
      call.accept(FrameStream.of(frame, bytes));
    }
  }

  /** Sends the collected packets, and discards all later ones. */
  synchronized void close() {
    closed = true;
    flush();
  }
}
