// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc;

import io.grpc.Status;
import io.quorate.grpc.codec.Frame;
import io.quorate.grpc.codec.FrameStream;
import io.quorate.grpc.codec.MessageStream;
import io.quorate.grpc.codec.StreamType;
import java.io.ByteArrayInputStream;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A stream whose flow control the test decides. */
public class FakeStream<T> implements MessageStream<T> {
  /** The frames that were written. */
  public final List<byte[]> written = new CopyOnWriteArrayList<>();

  public final AtomicInteger requested = new AtomicInteger();

  /** The stream is ready until it has this many frames. */
  public volatile int framesMax = Integer.MAX_VALUE;

  /** Runs before each write, which it can fail. */
  public Runnable beforeWrite = () -> {};

  public @Nullable Status closed;
  public Listener<T> listener;

  @Override
  public void start(Listener<T> to) {
    listener = to;
    to.onOpen(2 << 20);
    request();
  }

  @Override
  public boolean isReady() {
    return written.size() < framesMax;
  }

  @Override
  public void write(FrameStream message) {
    beforeWrite.run();
    byte[] bytes = new byte[message.available()];
    message.read(bytes, 0, bytes.length);
    written.add(bytes);
  }

  @Override
  public void request() {
    requested.incrementAndGet();
  }

  @Override
  public void close(Status status) {
    closed = status;
  }

  /** Parses the frames that were written. */
  public Stream<Frame> frames(StreamType type) {
    return written.stream().map(bytes -> type.parse(new ByteArrayInputStream(bytes)));
  }
}
