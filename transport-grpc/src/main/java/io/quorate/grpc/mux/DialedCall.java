// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.mux;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.quorate.grpc.codec.FrameStream;
import io.quorate.grpc.codec.GrpcMethodDescriptors;
import io.quorate.grpc.codec.MessageLimit;
import io.quorate.grpc.codec.MessageStream;
import java.io.InputStream;
import java.util.function.Function;

/** A gRPC call that this process opens. */
final class DialedCall<T> implements MessageStream<T> {
  /** The number of bytes that gRPC may buffer before a call is no longer ready. */
  static final int READY_BELOW_BYTES = 256 << 10;

  private final ClientCall<InputStream, T> call;
  private final Metadata headers;

  DialedCall(Channel channel, String method, Function<InputStream, T> parse, Metadata headers) {
    var descriptor =
        GrpcMethodDescriptors.stream(
            method, GrpcMethodDescriptors.BYTES, GrpcMethodDescriptors.parser(parse));
    this.call =
        channel.newCall(descriptor, CallOptions.DEFAULT.withOnReadyThreshold(READY_BELOW_BYTES));
    this.headers = headers;
  }

  @Override
  public void start(Listener<T> listener) {
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onHeaders(Metadata remote) {
            listener.onOpen(MessageLimit.read(remote));
          }

          @Override
          public void onMessage(T message) {
            listener.onMessage(message);
          }

          @Override
          public void onReady() {
            listener.onReady();
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            listener.onClose(status);
          }
        },
        headers);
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
    call.cancel(String.valueOf(status.getDescription()), null);
  }

  @Override
  public Attributes attributes() {
    return call.getAttributes();
  }
}
