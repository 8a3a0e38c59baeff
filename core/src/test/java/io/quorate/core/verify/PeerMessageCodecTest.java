// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.verify;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.NodeId;
import io.quorate.core.port.MessageCodec;
import io.quorate.core.port.MessageCodec.MalformedMessage;
import io.quorate.core.port.MessageCodec.WireMessage;
import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.core.protocol.ServingReport;
import io.quorate.core.protocol.ServingState;
import io.quorate.core.quorum.IndirectPing;
import io.quorate.core.verify.VerificationMessage.Request;
import io.quorate.core.verify.VerificationMessage.Response;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PeerMessageCodecTest {
  private static final Request REQUEST = new Request(1, 2, 3, 4);
  private static final IndirectPing PING =
      new IndirectPing(IndirectPing.Hop.RELAY_TO_LEADER, NodeId.of("n2"));
  private static final Response RESPONSE =
      new Response(REQUEST, List.of(new ResultHashSample(2, -5)), 6, new StateDigest(4, 3, 7));

  private record Heartbeat(int bytes) implements ProtocolMessage {}

  private static final class BackendCodec implements MessageCodec {
    @Override
    public WireMessage encode(ProtocolMessage message) {
      return new WireMessage(new byte[((Heartbeat) message).bytes()], List.of());
    }

    @Override
    public ProtocolMessage decode(WireMessage wire) {
      return new Heartbeat(wire.head().length);
    }
  }

  private final PeerMessageCodec codec = new PeerMessageCodec(new BackendCodec());

  @Test
  void runtimeAndBackendMessagesRoundTrip() throws MalformedMessage {
    for (ProtocolMessage message :
        List.of(
            REQUEST,
            RESPONSE,
            new VerificationMessage.StateRequest(5),
            new VerificationMessage.StateResponse(6, -7),
            new VerificationMessage.NewestSnapshot(8, -9, 2),
            PING,
            new ServingReport(ServingState.RESTORING, 7),
            new Heartbeat(0),
            new Heartbeat(40))) {
      assertThat(codec.decode(codec.encode(message))).isEqualTo(message);
    }
  }

  @Test
  void pingWithAnUnknownHopIsMalformed() {
    WireMessage wire = codec.encode(PING);
    wire.head()[Long.BYTES + 1]++;
    assertThatThrownBy(() -> codec.decode(wire)).isInstanceOf(MalformedMessage.class);
  }

  @Test
  void truncatedResponseIsMalformed() {
    byte[] head = codec.encode(RESPONSE).head();
    for (int size = Long.BYTES; size < head.length; size++) {
      WireMessage truncated = new WireMessage(Arrays.copyOf(head, size), List.of());
      assertThatThrownBy(() -> codec.decode(truncated)).isInstanceOf(MalformedMessage.class);
    }
  }
}
