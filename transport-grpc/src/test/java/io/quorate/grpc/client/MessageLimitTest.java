// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.GroupId;
import io.quorate.api.ReadConsistency;
import io.quorate.core.log.CommandKind;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.SubmitRequest;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.grpc.EchoRequestHandler;
import io.quorate.grpc.TestConfig.Change;
import io.quorate.grpc.TestNetwork;
import io.quorate.grpc.codec.MessageLimit;
import io.quorate.node.config.Endpoint;
import io.quorate.sim.contract.Await;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a request or result above the message limit fails only its own call. */
final class MessageLimitTest {
  private static final int LIMIT = 256 << 10;
  private static final int FITS = MessageLimit.payloadBytesMax(LIMIT);

  @AutoClose private final TestNetwork network = new TestNetwork();

  private final EchoRequestHandler handler = new EchoRequestHandler();
  private final RecordingReplySink replies = new RecordingReplySink();

  @ParameterizedTest(name = "shared connection: {0}")
  @ValueSource(booleans = {false, true})
  void refusesResultsAboveTheLimitOfTheClient(boolean shared) {
    GrpcGateway gateway = connect(4 * LIMIT, LIMIT, shared);
    handler.hold();
    gateway.read(ReadConsistency.LINEARIZABLE, new byte[0], replies, 1);
    gateway.ask(Gateway.Subject.EVENTS, new byte[0], replies, 2);
    gateway.submit(SubmitRequest.of(CommandKind.PLAIN, new byte[0]), replies, 3);
    gateway.read(ReadConsistency.LINEARIZABLE, new byte[20_000], replies, 4);
    gateway.read(ReadConsistency.LINEARIZABLE, new byte[FITS], replies, 5);
    gateway.flush();
    Await.until("the calls have arrived", () -> handler.reads().size() == 4);

    handler.release(request -> request.length == 0 ? new byte[FITS + 1] : request);

    replies.await(5);
    assertThat(replies.refusals().values())
        .allSatisfy(each -> assertThat(each.text()).contains(FITS + 1 + " bytes", "grpc.message"))
        .extracting(Refusal::code)
        .containsExactly(
            RefusalCode.UNSUPPORTED, RefusalCode.UNSUPPORTED, RefusalCode.RESULT_DROPPED);
    assertThat(replies.results()).containsOnlyKeys(4L, 5L);
  }

  @ParameterizedTest(name = "shared connection: {0}")
  @ValueSource(booleans = {false, true})
  void refusesRequestsAboveTheLimitOfTheReplica(boolean shared) {
    GrpcGateway gateway = connect(LIMIT, 4 * LIMIT, shared);
    gateway.read(ReadConsistency.LINEARIZABLE, new byte[2 * LIMIT], replies, 1);
    gateway.read(ReadConsistency.LINEARIZABLE, new byte[FITS], replies, 2);
    gateway.flush();

    replies.await(2);
    assertThat(replies.refusals().values())
        .extracting(Refusal::code)
        .containsExactly(RefusalCode.TOO_LARGE);
    assertThat(replies.results()).containsOnlyKeys(2L);
  }

  private GrpcGateway connect(int replicaLimit, int clientLimit, boolean shared) {
    Endpoint server = network.serve(handler, c -> c.messageBytesMax = replicaLimit).endpoint();
    Change limits =
        c -> {
          c.messageBytesMax = clientLimit;
          c.handshakeTimeout = Duration.ofSeconds(30);
          c.disableRetries();
        };
    if (shared) {
      network.connect(server, limits, c -> c.group = GroupId.of("other"));
    }
    GrpcGateway gateway = network.gateway(server, limits);
    var _ = Await.value(gateway.handshake());
    assertThat(gateway.sharedConnection() != null).isEqualTo(shared);
    return gateway;
  }
}
