// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.codec;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.core.port.MessageCodec.WireMessage;
import java.util.List;

/** Checks that a stream starts with one handshake, and passes on its frames. */
public abstract class FrameListener implements MessageStream.Listener<Frame> {
  private boolean helloReceived;

  @Override
  public final void onMessage(Frame frame) {
    switch (frame) {
      case Frame.Malformed malformed -> fail(malformed.reason());
      case Frame.Hello _ when helloReceived -> fail("a second handshake");
      case Frame.Hello hello -> {
        helloReceived = true;
        try {
          onHello(hello.message());
        } catch (InvalidProtocolBufferException e) {
          fail("a malformed handshake: " + e.getMessage());
        }
      }
      case Frame.Messages _, Frame.Records _ when !isEstablished() ->
          fail("messages before the handshake");
      case Frame.Messages messages -> onMessages(messages.messages());
      case Frame.Records records -> onRecords(records.records());
    }
  }

  protected abstract void onHello(byte[] message) throws InvalidProtocolBufferException;

  /** Returns true once the handshake has succeeded. */
  protected abstract boolean isEstablished();

  protected void onMessages(List<WireMessage> messages) {
    fail("the messages of a peer");
  }

  protected void onRecords(RecordBatch records) {
    fail("the records of a client");
  }

  /** Closes the stream, because it has received something invalid. */
  protected abstract void fail(String received);
}
