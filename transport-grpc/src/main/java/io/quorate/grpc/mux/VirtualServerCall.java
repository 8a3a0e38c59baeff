// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.mux;

import io.grpc.Attributes;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;

/** Presents the accepting side of a virtual stream as a gRPC call. */
final class VirtualServerCall<T> extends ServerCall<T, T> implements ProcessMonitor {
  private final VirtualStream<T> stream;
  private volatile boolean closed;

  VirtualServerCall(VirtualStream<T> stream) {
    this.stream = stream;
  }

  void start(ServerCallHandler<T, T> handler, Metadata headers) {
    Listener<T> listener = handler.startCall(this, headers);
    stream.listen(
        new ClientCall.Listener<>() {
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
            if (closed) {
              listener.onComplete();
            } else {
              listener.onCancel();
            }
          }
        });
  }

  @Override
  public void sendHeaders(Metadata headers) {
    stream.shared.writer.write(PacketCodec.ACCEPT, stream.number, new byte[0]);
  }

  @Override
  public void request(int messages) {
    stream.request(messages);
  }

  @Override
  public void sendMessage(T message) {
    stream.sendMessage(message);
  }

  @Override
  public boolean isReady() {
    return stream.isReady();
  }

  @Override
  public boolean isResponsive() {
    return stream.isResponsive();
  }

  @Override
  public void observe(Observer observer) {
    stream.observe(observer);
  }

  @Override
  public Attributes getAttributes() {
    return stream.shared.attributes;
  }

  @Override
  public void close(Status status, Metadata trailers) {
    closed = true;
    stream.end(status, trailers);
  }

  @Override
  public boolean isCancelled() {
    return stream.isEnded() && !closed;
  }

  @Override
  public MethodDescriptor<T, T> getMethodDescriptor() {
    return stream.shared.method;
  }
}
