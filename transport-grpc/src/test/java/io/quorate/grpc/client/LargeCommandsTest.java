// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.log.CommandKind;
import io.quorate.core.port.SubmitRequest;
import io.quorate.grpc.EchoRequestHandler;
import io.quorate.grpc.TestNetwork;
import io.quorate.sim.contract.Await;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests the server's back-pressure on a client that sends large commands. */
final class LargeCommandsTest {
  private static final int COMMANDS = 60;

  @AutoClose private final TestNetwork network = new TestNetwork();

  @Test
  void pausesReadingAtPendingByteLimit() {

    EchoRequestHandler handler = new EchoRequestHandler().hold();
    RecordingReplySink answers = new RecordingReplySink();
    byte[] command = new byte[1 << 20];
    GrpcGateway gateway = network.connect(network.serve(handler).endpoint());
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
