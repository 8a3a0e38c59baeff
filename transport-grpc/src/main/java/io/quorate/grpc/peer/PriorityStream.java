// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.peer;

import io.grpc.Status;
import io.quorate.api.NodeId;
import io.quorate.grpc.codec.Frame;
import io.quorate.grpc.codec.MessageStream;

/**
 * A second stream on a peer connection, for priority messages that are sent ahead of queued data.
 * HTTP/2 interleaves streams, so a heartbeat need not wait behind a multi-megabyte entry. The
 * dialer opens the stream after the handshake, and it ends with the connection. Until it is open,
 * all messages use the main stream. It also reports the heartbeats of the peer's process.
 */
record PriorityStream(
    MessageStream<Frame> wire, PeerStream main, NodeId peer, InboundMessageHandler inbox)
    implements MessageStream.Listener<Frame> {
  @Override
  public void onOpen(int remoteMessageBytesMax) {
    main.setPriorityStream(wire);
  }

  @Override
  public void onReady() {
    main.drain();
  }

  @Override
  public void onMessage(Frame frame) {
    if (frame instanceof Frame.Messages messages) {
      inbox.deliver(peer, messages.messages());
      wire.request();
    } else {
      main.close(
          Status.INVALID_ARGUMENT.withDescription("unexpected frame type on the priority stream"));
    }
  }

  @Override
  public void onOverdue(long silentNanos) {
    inbox.ifOpen(replica -> replica.overdue(peer, silentNanos));
  }

  @Override
  public void onResumed() {
    inbox.ifOpen(replica -> replica.resumed(peer));
  }

  @Override
  public void onClose(Status status) {
    main.setPriorityStream(null);
  }
}
