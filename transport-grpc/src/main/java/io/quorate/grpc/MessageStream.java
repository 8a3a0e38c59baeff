// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;

/** The operations that both ends of a gRPC stream have. One thread at a time may call them. */
public interface MessageStream<T> {
  /** Returns true if the stream can take a message without excessive buffering. */
  boolean isReady();

  /** Sends a message, which the caller may reuse afterwards. */
  void write(T message);

  /** Requests the next inbound message. */
  void request();

  /** Ends the stream. Called at most once. Only a server can send trailers. */
  void close(Status status, Metadata trailers);

  /** The end that has opened a stream. */
  record Dialed<T>(ClientCall<T, ?> call) implements MessageStream<T> {
    @Override
    public boolean isReady() {
      return call.isReady();
    }

    @Override
    public void write(T message) {
      call.sendMessage(message);
    }

    @Override
    public void request() {
      call.request(1);
    }

    @Override
    public void close(Status status, Metadata trailers) {
      call.cancel(String.valueOf(status.getDescription()), null);
    }
  }

  /** The end that has accepted a stream. */
  record Accepted<T>(ServerCall<?, T> call) implements MessageStream<T> {
    @Override
    public boolean isReady() {
      return call.isReady();
    }

    @Override
    public void write(T message) {
      call.sendMessage(message);
    }

    @Override
    public void request() {
      call.request(1);
    }

    @Override
    public void close(Status status, Metadata trailers) {
      call.close(status, trailers);
    }
  }
}
