// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.mux;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.quorate.grpc.codec.FrameStream;
import io.quorate.grpc.codec.MessageLimit;
import io.quorate.grpc.codec.MessageStream;
import java.io.InputStream;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A gRPC call that another process has opened. */
final class AcceptedCall<T> extends ServerCall.Listener<T> implements MessageStream<T> {
  private final ServerCall<T, InputStream> call;
  private final int messageBytesMax;
  private final int remoteMessageBytesMax;

  /** Null if the call is rejected. */
  private MessageStream.@Nullable Listener<T> listener;

  AcceptedCall(ServerCall<T, InputStream> call, Metadata headers, int messageBytesMax) {
    this.call = call;
    this.messageBytesMax = messageBytesMax;
    this.remoteMessageBytesMax = MessageLimit.read(headers);
  }

  @Override
  public void start(MessageStream.Listener<T> to) {
    listener = to;
    call.setOnReadyThreshold(DialedCall.READY_BELOW_BYTES);
    call.sendHeaders(MessageLimit.headers(messageBytesMax));
    to.onOpen(remoteMessageBytesMax);
    request();
  }

  @Override
  public boolean isReady() {
    return call.isReady();
  }

  @Override
  public void write(FrameStream message) {
    call.sendMessage(message);
  }

  @Override
  public void request() {
    call.request(1);
  }

  @Override
  public void close(Status status) {
    call.close(status, new Metadata());
  }

  @Override
  public Attributes attributes() {
    return call.getAttributes();
  }

  @Override
  public void onMessage(T message) {
    Objects.requireNonNull(listener).onMessage(message);
  }

  @Override
  public void onReady() {
    ifAccepted(MessageStream.Listener::onReady);
  }

  @Override
  public void onHalfClose() {
    ifAccepted(MessageStream.Listener::onInputEnded);
  }

  @Override
  public void onCancel() {
    ifAccepted(to -> to.onClose(Status.CANCELLED));
  }

  @Override
  public void onComplete() {
    ifAccepted(to -> to.onClose(Status.OK));
  }

  private void ifAccepted(Consumer<MessageStream.Listener<T>> event) {
    if (listener != null) {
      event.accept(listener);
    }
  }
}
