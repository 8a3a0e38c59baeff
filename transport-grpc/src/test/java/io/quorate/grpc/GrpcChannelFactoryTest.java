// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.quorate.node.config.Endpoint;
import io.quorate.sim.contract.Await;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class GrpcChannelFactoryTest {
  private static Status failure(String host, Runnable whenOpened) {
    CompletableFuture<Status> failed = new CompletableFuture<>();
    GrpcChannelFactory.open(
        TestConfig.LOOPS,
        new Endpoint(host, 7101),
        0,
        null,
        null,
        1 << 10,
        channel -> whenOpened.run(),
        failed::complete);
    return Await.value(failed);
  }

  @Test
  void reportsErrorThrownByCallback() throws Exception {
    TestHostResolver.put("orders_9", "127.0.0.1");
    for (String host : new String[] {"127.0.0.1", "orders_9"}) {
      Status status =
          failure(
              host,
              () -> {
                throw new StackOverflowError("thrown by the test");
              });
      assertThat(status.getDescription()).isEqualTo("thrown by the test");
      assertThat(ConnectionFailureReason.of(new Endpoint(host, 7101), status, null).text())
          .isEqualTo("no connection to " + host + ":7101: INTERNAL, thrown by the test");
    }
  }

  @Test
  void reportsUnknownHost() {
    Status status = failure("no-such-host.invalid", () -> {});
    assertThat(
            ConnectionFailureReason.of(new Endpoint("no-such-host.invalid", 7101), status, null)
                .text())
        .contains("cannot resolve no-such-host.invalid:7101: unknown host");
  }
}
