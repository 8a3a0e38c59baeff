// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.codec;

import io.grpc.MethodDescriptor;
import java.io.InputStream;
import java.util.function.Function;

/** Describes the gRPC methods whose messages are not generated from a protobuf service. */
public final class GrpcMethodDescriptors {
  /**
   * The version of the frames, the handshakes and the backends' messages. Connections between
   * different versions are rejected, so raise it with any change that the latest release would
   * misread.
   */
  public static final int PROTOCOL_VERSION = 2;

  /** The name of the replica-to-replica service. */
  public static final String PEER_SERVICE = "quorate.v1.Peer";

  /** The name of the client-facing service. */
  public static final String CLIENT_SERVICE = "quorate.v1.Client";

  /** Passes encoded messages to and from gRPC unchanged. */
  public static final MethodDescriptor.Marshaller<InputStream> BYTES =
      new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(InputStream message) {
          return message;
        }

        @Override
        public InputStream parse(InputStream message) {
          return message;
        }
      };

  private GrpcMethodDescriptors() {}

  /** Returns a marshaller for inbound messages. Outbound ones are sent as {@link #BYTES}. */
  public static <T> MethodDescriptor.Marshaller<T> parser(Function<InputStream, T> parse) {
    return new MethodDescriptor.Marshaller<>() {
      @Override
      public InputStream stream(T message) {
        throw new UnsupportedOperationException("outbound messages are already encoded");
      }

      @Override
      public T parse(InputStream message) {
        return parse.apply(message);
      }
    };
  }

  /** Describes a method with any number of messages in both directions. */
  public static <Q, R> MethodDescriptor<Q, R> stream(
      String name,
      MethodDescriptor.Marshaller<Q> requests,
      MethodDescriptor.Marshaller<R> responses) {
    return MethodDescriptor.newBuilder(requests, responses)
        .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
        .setFullMethodName(name)
        .build();
  }
}
