// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.Status;
import io.quorate.grpc.MessageStream;
import io.quorate.grpc.codec.PeerFrame;
import io.quorate.grpc.proto.PeerHello;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PeerStreamTest {
  private final List<Status.Code> failures = new ArrayList<>();
  private final PeerStream stream =
      new PeerStream(new CancelledCall(), PeerConfig.Limits.DEFAULT, new TransportStats());
  private Runnable duringWrite = () -> {};

  @Test
  void writeThatRacesWithADisconnectIsNotAFailure() {
    duringWrite = stream::onEnded;

    stream.sendHandshake(new PeerFrame.Hello(PeerHello.getDefaultInstance()));

    assertThat(failures).isEmpty();
  }

  @Test
  void failedWriteClosesAnOpenStream() {
    stream.sendHandshake(new PeerFrame.Hello(PeerHello.getDefaultInstance()));

    assertThat(failures).containsExactly(Status.Code.INTERNAL);
  }

  private final class CancelledCall implements MessageStream<PeerFrame> {
    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void write(PeerFrame frame) {
      duringWrite.run();
      throw new IllegalStateException("call was cancelled");
    }

    @Override
    public void request() {}

    @Override
    public void close(Status status, Metadata trailers) {
      failures.add(status.getCode());
    }
  }
}
