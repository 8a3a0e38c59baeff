// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.codec;

import io.grpc.MethodDescriptor;
import java.io.InputStream;

/** Descriptors of the streaming gRPC methods. Unary methods are defined in the protobuf service. */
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

  /** The bidirectional message stream between two replicas. */
  public static final MethodDescriptor<PeerFrame, PeerFrame> EXCHANGE =
      stream(PEER_SERVICE, "Exchange", new PeerFrameMarshaller());

  /**
   * A second stream on the same connection as {@link #EXCHANGE}, for priority messages such as
   * heartbeats, which must not wait behind queued entries.
   */
  public static final MethodDescriptor<PeerFrame, PeerFrame> PRIORITY =
      stream(PEER_SERVICE, "Overtake", new PeerFrameMarshaller());

  /** A client's stream of batched calls and responses. */
  public static final MethodDescriptor<CallFrame, CallFrame> CALLS =
      stream(CLIENT_SERVICE, "Calls", new CallFrameMarshaller());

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

  private static <F> MethodDescriptor<F, F> stream(
      String service, String method, MethodDescriptor.Marshaller<F> marshaller) {
    return MethodDescriptor.<F, F>newBuilder()
        .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
        .setFullMethodName(MethodDescriptor.generateFullMethodName(service, method))
        .setRequestMarshaller(marshaller)
        .setResponseMarshaller(marshaller)
        .build();
  }
}
