// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.log.CommandKind;
import io.quorate.core.port.SubmitRequest;
import io.quorate.grpc.EchoRequestHandler;
import io.quorate.grpc.Fixtures;
import io.quorate.grpc.ListenAddress;
import io.quorate.grpc.server.GrpcServer;
import io.quorate.grpc.server.ServerConfig;
import io.quorate.sim.contract.Await;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests the server's back-pressure on a client that sends large commands. */
final class LargeCommandsTest {
  private static final int COMMANDS = 60;

  @Test
  void pausesReadingAtPendingByteLimit() {
    GroupId group = GroupId.of("orders");
    EchoRequestHandler handler = new EchoRequestHandler().hold();
    RecordingReplySink answers = new RecordingReplySink();
    byte[] command = new byte[1 << 20];
    try (GrpcServer server =
        GrpcServer.bind(
            Fixtures.serverConfig(
                group,
                NodeId.of("n1"),
                new ListenAddress("127.0.0.1", 0),
                new TreeMap<>(),
                null,
                ServerConfig.Limits.DEFAULT))) {
      // Start serving before the client connects, or the server would reject it.
      server.serveClients(handler);
      try (GrpcGateway gateway =
          Fixtures.connect(Fixtures.clientConfig(group), server.endpoint())) {
        for (int i = 0; i < COMMANDS; i++) {
          gateway.submit(SubmitRequest.of(CommandKind.SESSION, 1, i, 0, command), answers, i);
        }
        gateway.flush();
        // One connection may use a sixth of the budget, which is a quarter of the heap.
        long limit = Math.min(48, Runtime.getRuntime().maxMemory() / 24 / command.length);
        Await.until(
            "the server has reached its limit of pending bytes", () -> handler.count() >= limit);
        assertThat(handler.count()).isLessThan(COMMANDS);
        handler.release();
        answers.await(COMMANDS);
        assertThat(answers.refusals()).isEmpty();
      }
    }
  }
}
