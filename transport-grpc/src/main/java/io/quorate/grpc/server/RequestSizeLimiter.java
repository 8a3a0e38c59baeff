// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.server;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.quorate.grpc.InboundConnections;
import io.quorate.grpc.codec.GrpcMethodDescriptors;
import io.quorate.grpc.plain.PlainServices;
import io.quorate.grpc.plain.RequestMeter;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.logging.Logger;

/**
 * Limits the messages that a caller without credentials can make a port buffer. gRPC has only one
 * limit for all methods, which must allow the largest log entry.
 */
final class RequestSizeLimiter extends ServerStreamTracer.Factory {
  private static final int SMALL_BYTES = 16 << 10;

  /** Allows for handshakes, and for the other calls in the frame of a command. */
  private static final int FRAME_SLACK_BYTES = 256 << 10;

  private static final String TOO_LARGE = "the request exceeds the limit of ";

  /** These would log a stack trace per refusal. An unreferenced logger loses its filter. */
  private static final List<Logger> LOGGERS =
      List.of(
          Logger.getLogger("io.grpc.netty.shaded.io.grpc.netty.NettyServerStream"),
          Logger.getLogger("io.grpc.internal.SerializeReentrantCallsDirectExecutor"));

  static {
    for (Logger logger : LOGGERS) {
      if (logger.getFilter() == null) {
        logger.setFilter(entry -> !String.valueOf(entry.getThrown()).contains(TOO_LARGE));
      }
    }
  }

  private final AtomicLong commandBytesMax = new AtomicLong();

  /** Lets a group's largest command through, so that its sender learns which right it lacks. */
  void allowCommands(long bytes) {
    commandBytesMax.accumulateAndGet(bytes, Math::max);
  }

  @Override
  public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
    if (PlainServices.needsAccess(method)) {
      return new RequestMeter();
    }
    if (method.startsWith(GrpcMethodDescriptors.CLIENT_SERVICE + "/")) {
      return new Limit(() -> commandBytesMax.get() + FRAME_SLACK_BYTES, true);
    }
    return method.startsWith(GrpcMethodDescriptors.PEER_SERVICE + "/")
        ? new Limit(() -> FRAME_SLACK_BYTES, true)
        : new Limit(() -> SMALL_BYTES, false);
  }

  /** Fails a call as gRPC's own limit does, by throwing while the message is being read. */
  private static final class Limit extends ServerStreamTracer {
    private final LongSupplier bytesMax;
    private final boolean carriesCommands;
    private Attributes connection = Attributes.EMPTY;
    private long wireBytes;
    private long inflatedBytes;

    Limit(LongSupplier bytesMax, boolean carriesCommands) {
      this.bytesMax = bytesMax;
      this.carriesCommands = carriesCommands;
    }

    @Override
    public void serverCallStarted(ServerCallInfo<?, ?> call) {
      connection = call.getAttributes();
    }

    @Override
    public void inboundMessage(int number) {
      wireBytes = 0;
      inflatedBytes = 0;
    }

    @Override
    public void inboundWireSize(long bytes) {
      wireBytes += bytes;
      check(wireBytes);
    }

    @Override
    public void inboundUncompressedSize(long bytes) {
      inflatedBytes += bytes;
      check(inflatedBytes);
    }

    private void check(long bytes) {
      long limit = bytesMax.getAsLong();
      if (bytes > limit && !(carriesCommands && InboundConnections.isAuthorized(connection))) {
        throw Status.RESOURCE_EXHAUSTED
            .withDescription(TOO_LARGE + limit + " bytes for this method")
            .asRuntimeException();
      }
    }
  }
}
