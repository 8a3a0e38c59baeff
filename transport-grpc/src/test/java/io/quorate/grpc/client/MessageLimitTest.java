// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.core.log.CommandKind;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.SubmitRequest;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.grpc.EchoRequestHandler;
import io.quorate.grpc.Fixtures;
import io.quorate.grpc.ListenAddress;
import io.quorate.grpc.codec.MessageLimit;
import io.quorate.grpc.server.GrpcServer;
import io.quorate.grpc.server.ServerConfig;
import io.quorate.sim.contract.Await;
import java.time.Duration;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a request or result above the message limit fails only its own call. */
final class MessageLimitTest {
  private static final GroupId ORDERS = GroupId.of("orders");
  private static final int LIMIT = 256 << 10;
  private static final int FITS = MessageLimit.payloadBytesMax(LIMIT);

  private final EchoRequestHandler handler = new EchoRequestHandler();
  private final RecordingReplySink replies = new RecordingReplySink();

  @ParameterizedTest(name = "shared connection: {0}")
  @ValueSource(booleans = {false, true})
  void refusesResultsAboveTheLimitOfTheClient(boolean shared) {
    try (GrpcServer server = server(4 * LIMIT);
        GrpcGateway other = gateway(GroupId.of("other"), server, LIMIT);
        GrpcGateway gateway = gateway(ORDERS, server, LIMIT)) {
      connect(gateway, other, shared);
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
  }

  @ParameterizedTest(name = "shared connection: {0}")
  @ValueSource(booleans = {false, true})
  void refusesRequestsAboveTheLimitOfTheReplica(boolean shared) {
    try (GrpcServer server = server(LIMIT);
        GrpcGateway other = gateway(GroupId.of("other"), server, 4 * LIMIT);
        GrpcGateway gateway = gateway(ORDERS, server, 4 * LIMIT)) {
      connect(gateway, other, shared);

      gateway.read(ReadConsistency.LINEARIZABLE, new byte[2 * LIMIT], replies, 1);
      gateway.read(ReadConsistency.LINEARIZABLE, new byte[FITS], replies, 2);
      gateway.flush();

      replies.await(2);
      assertThat(replies.refusals().values())
          .extracting(Refusal::code)
          .containsExactly(RefusalCode.TOO_LARGE);
      assertThat(replies.results()).containsOnlyKeys(2L);
    }
  }

  private static void connect(GrpcGateway gateway, GrpcGateway other, boolean shared) {
    if (shared) {
      var _ = other.handshake();
    }
    var _ = Await.value(gateway.handshake());
    assertThat(gateway.sharedConnection() != null).isEqualTo(shared);
  }

  private GrpcServer server(int messageBytesMax) {
    var limits = new ServerConfig.Limits(messageBytesMax, 100, 16L << 20, 64 << 10);
    var listen = new ListenAddress("127.0.0.1", 0);
    GrpcServer server =
        GrpcServer.bind(
            Fixtures.serverConfig(ORDERS, NodeId.of("n1"), listen, new TreeMap<>(), null, limits));
    server.serveClients(handler);
    return server;
  }

  private static GrpcGateway gateway(GroupId group, GrpcServer server, int messageBytesMax) {
    Duration time = Duration.ofSeconds(30);
    var limits =
        new ClientConfig.Limits(100, 64L << 20, 64 << 10, messageBytesMax, time, time, time);
    return new GrpcGateway(Fixtures.clientConfig(group, null, limits), server.endpoint(), null);
  }
}
