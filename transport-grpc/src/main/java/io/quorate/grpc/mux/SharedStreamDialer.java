// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.mux;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.grpc.EventLoops;
import io.quorate.grpc.MessageStream;
import io.quorate.grpc.codec.MessageLimit;
import java.io.InputStream;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Opens a shared stream, and creates virtual calls on it once the server has accepted it. */
final class SharedStreamDialer<T> extends ClientCall.Listener<List<Packet<T>>> {
  private final MethodDescriptor<T, T> method;
  private final ClientCall<InputStream, List<Packet<T>>> call;
  private final Runnable onAccepted;
  private final Consumer<Status> onEnded;
  private final AtomicLong lastNumber = new AtomicLong();
  private volatile @Nullable SharedStream<T> shared;

  /** Creates a dialer. The channel must run all callbacks on the caller's event loop. */
  SharedStreamDialer(
      Channel channel,
      MethodDescriptor<T, T> method,
      Runnable onAccepted,
      Consumer<Status> onEnded) {
    this.method = method;
    this.onAccepted = onAccepted;
    this.onEnded = onEnded;
    call =
        channel.newCall(
            PacketCodec.clientMethod(method),
            CallOptions.DEFAULT.withOnReadyThreshold(SharedStream.READY_BELOW_BYTES));
  }

  void start(int messageBytesMax) {
    call.start(this, MessageLimit.headers(messageBytesMax));
    call.request(1);
  }

  boolean isAccepted() {
    return shared != null;
  }

  /** Returns a virtual call, or null if this stream does not carry the method. */
  @SuppressWarnings("unchecked") // Equal methods have the same types.
  <Q, R> @Nullable ClientCall<Q, R> newCall(MethodDescriptor<Q, R> wanted) {
    SharedStream<T> stream = shared;
    if (stream == null || !method.equals(wanted)) {
      return null;
    }
    return (ClientCall<Q, R>) new VirtualStream<>(stream, lastNumber.incrementAndGet());
  }

  /** Ends the stream and its virtual calls, if the server has accepted it. */
  void end(Status status) {
    SharedStream<T> stream = shared;
    if (stream != null) {
      stream.close(status);
    }
  }

  @Override
  public void onHeaders(Metadata headers) {
    SharedStream<T> stream =
        new SharedStream<>(
            method,
            new MessageStream.Dialed<>(call),
            (opened, _) -> refuse(opened),
            call.getAttributes(),
            headers,
            EventLoops.get().serial());
    shared = stream;
    stream.start();
    onAccepted.run();
  }

  @Override
  public void onMessage(List<Packet<T>> packets) {
    Objects.requireNonNull(shared).onFrame(packets);
    call.request(1);
  }

  @Override
  public void onReady() {
    SharedStream<T> stream = shared;
    if (stream != null) {
      stream.onReady();
    }
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    onEnded.accept(status);
  }

  private void refuse(VirtualStream<T> stream) {
    stream.end(
        Status.UNIMPLEMENTED.withDescription("only the dialer may open streams"), new Metadata());
  }
}
