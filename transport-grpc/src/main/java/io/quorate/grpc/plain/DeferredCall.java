// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.plain;

import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.quorate.grpc.EventLoops;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * A call that waits for its handler. It receives no message until the handler requests one.
 * Confined to the event loop of its connection.
 */
final class DeferredCall<Q> extends ForwardingServerCallListener<Q> {
  private boolean halfClosed;
  private boolean cancelled;
  private ServerCall.Listener<Q> listener =
      new ServerCall.Listener<>() {
        @Override
        public void onHalfClose() {
          halfClosed = true;
        }

        @Override
        public void onCancel() {
          cancelled = true;
        }
      };

  private DeferredCall() {}

  static <Q, R> ServerCall.Listener<Q> start(
      EventLoops loops,
      CompletableFuture<? extends ServerCallHandler<Q, R>> handler,
      ServerCall<Q, R> call,
      Metadata headers) {
    Executor loop = Context.current().fixedContextExecutor(loops.serial());
    var forwarding =
        new SimpleForwardingServerCall<Q, R>(call) {
          @Override
          public void request(int messages) {
            // A buffered message would otherwise arrive before the handler returns its listener.
            loop.execute(() -> call.request(messages));
          }
        };
    var deferred = new DeferredCall<Q>();
    var _ =
        handler
            .thenAcceptAsync(loaded -> deferred.resume(loaded, forwarding, headers), loop)
            .exceptionally(failure -> {
              call.close(Statuses.of(failure), new Metadata());
              return null;
            });
    return deferred;
  }

  private <R> void resume(
      ServerCallHandler<Q, R> handler, ServerCall<Q, R> call, Metadata headers) {
    if (!cancelled) {
      listener = handler.startCall(call, headers);
      if (halfClosed) {
        listener.onHalfClose();
      }
    }
  }

  @Override
  protected ServerCall.Listener<Q> delegate() {
    return listener;
  }
}
