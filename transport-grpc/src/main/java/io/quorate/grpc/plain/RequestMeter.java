// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.plain;

import io.grpc.Context;
import io.grpc.ServerStreamTracer;
import java.util.function.LongConsumer;

/**
 * Reports the bytes of a plain request as they arrive. gRPC buffers a request until it is complete,
 * so many concurrent uploads could otherwise exhaust the memory before any of them is counted.
 */
public final class RequestMeter extends ServerStreamTracer {
  private static final Context.Key<RequestMeter> KEY = Context.key("quorate-request-meter");

  private LongConsumer listener = bytes -> {};

  /** Sets the listener of the current call. It runs on the call's event loop. */
  static void listen(LongConsumer listener) {
    KEY.get().listener = listener;
  }

  @Override
  public Context filterContext(Context context) {
    return context.withValue(KEY, this);
  }

  @Override
  public void inboundWireSize(long bytes) {
    listener.accept(bytes);
  }
}
