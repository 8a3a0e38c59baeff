// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.codec;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/** The kinds of stream that a group has. */
public enum StreamType {
  /** The messages between two replicas. */
  PEER(GrpcMethodDescriptors.PEER_SERVICE + "/Exchange"),
  /** Messages such as heartbeats, which must not wait behind the entries on {@link #PEER}. */
  PRIORITY(GrpcMethodDescriptors.PEER_SERVICE + "/Overtake"),
  /** A client's batched calls and their responses. */
  CLIENT(GrpcMethodDescriptors.CLIENT_SERVICE + "/Calls");

  private final String method;

  StreamType(String method) {
    this.method = method;
  }

  /** Returns the gRPC method for a stream of one group. Only clients use it. */
  public String method() {
    return method;
  }

  /** Returns the gRPC method that carries the streams of many groups. */
  public String sharedMethod() {
    return method + "Shared";
  }

  /** Parses a frame. The stream's {@code available()} must be its exact length, as with gRPC. */
  public Frame parse(InputStream in) {
    try {
      return this == CLIENT ? FrameCodec.parseClient(in) : FrameCodec.parsePeer(in);
    } catch (IOException e) {
      throw new UncheckedIOException("failed to read a buffered gRPC frame", e);
    }
  }
}
