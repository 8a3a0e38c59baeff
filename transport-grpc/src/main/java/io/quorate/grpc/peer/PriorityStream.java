// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.peer;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.grpc.MessageStream;
import io.quorate.grpc.codec.GroupHeader;
import io.quorate.grpc.codec.GrpcMethodDescriptors;
import io.quorate.grpc.codec.PeerFrame;
import io.quorate.grpc.codec.RefusalCodec;
import io.quorate.grpc.mux.ProcessMonitor;
import org.jspecify.annotations.Nullable;

/**
 * A second stream on a peer connection, for priority messages that are sent ahead of queued data.
 * HTTP/2 interleaves streams, so a heartbeat need not wait behind a multi-megabyte entry. The
 * dialer opens the stream after the handshake, and it ends with the connection. Until it is open,
 * all messages use the main stream.
 */
final class PriorityStream {
  private static final Status UNEXPECTED_FRAME =
      Status.INVALID_ARGUMENT.withDescription("unexpected frame type on the priority stream");

  private PriorityStream() {}

  /** Opens the priority stream. Must be called on the connection's event loop. */
  static ClientCall<?, ?> open(
      Channel channel, GroupId group, PeerStream stream, NodeId peer, InboundMessageHandler inbox) {
    ClientCall<PeerFrame, PeerFrame> call =
        channel.newCall(GrpcMethodDescriptors.PRIORITY, CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onHeaders(Metadata headers) { // The peer accepted the stream.
            stream.setPriorityStream(new MessageStream.Dialed<>(call));
          }

          @Override
          public void onReady() {
            stream.drain();
          }

          @Override
          public void onMessage(PeerFrame frame) {
            if (frame instanceof PeerFrame.Messages messages) {
              inbox.deliver(peer, messages);
              call.request(1);
            } else {
              stream.close(UNEXPECTED_FRAME);
            }
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            stream.setPriorityStream(null);
          }
        },
        GroupHeader.of(group));
    call.request(1);
    monitor(call, stream, inbox.observerOf(peer));
    return call;
  }

  /** Subscribes to the process heartbeats, which only a shared stream carries. */
  private static void monitor(Object call, PeerStream stream, ProcessMonitor.Observer observer) {
    if (call instanceof ProcessMonitor monitor) {
      monitor.observe(observer);
      stream.setMonitor(monitor);
    }
  }

  /**
   * Accepts a priority stream that a peer has opened.
   *
   * @param mainStream the established main stream on the same connection, or null if there is none
   */
  static ServerCall.Listener<PeerFrame> accept(
      ServerCall<PeerFrame, PeerFrame> call,
      PeerAcceptor.@Nullable InboundStream mainStream,
      InboundMessageHandler inbox) {
    NodeId peer = mainStream == null ? null : mainStream.peer();
    if (mainStream == null || peer == null) {
      return RefusalCodec.reject(
          call, Status.FAILED_PRECONDITION.withDescription("the handshake has not completed"));
    }
    PeerStream stream = mainStream.stream();
    call.sendHeaders(new Metadata());
    call.request(1);
    stream.setPriorityStream(new MessageStream.Accepted<>(call));
    monitor(call, stream, inbox.observerOf(peer));
    return new ServerCall.Listener<>() {
      @Override
      public void onReady() {
        stream.drain();
      }

      @Override
      public void onMessage(PeerFrame frame) {
        if (frame instanceof PeerFrame.Messages messages) {
          inbox.deliver(peer, messages);
          call.request(1);
        } else {
          stream.close(UNEXPECTED_FRAME);
        }
      }

      @Override
      public void onHalfClose() {
        stream.setPriorityStream(null);
        call.close(Status.OK, new Metadata());
      }

      @Override
      public void onCancel() {
        stream.setPriorityStream(null);
      }
    };
  }
}
