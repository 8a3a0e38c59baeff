// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.serve;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.SelfSignedCertificate;
import io.quorate.node.QuorateNode;
import io.quorate.node.config.Endpoint;
import io.quorate.samples.kv.KvStateMachine;
import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.FreePorts;
import io.quorate.sim.local.LocalCluster;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that an expired certificate shows in the node's status, health endpoint and metrics. */
@Tag("full")
final class ExpiredCertificateHealthTest {
  private static Path keyAndCertificate;

  @BeforeAll
  static void createExpiredCertificate(@TempDir Path directory) throws Exception {
    keyAndCertificate =
        SelfSignedCertificate.create(directory, "-dname CN=n1 -startdate -3d -validity 1");
  }

  /**
   * Only n1 is started, so the single-member group has a leader and the three-member group does
   * not.
   */
  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void replicaIsUnhealthyWithOrWithoutLeader(int members, @TempDir Path data) throws Exception {
    LocalCluster cluster = new LocalCluster(data, "raft", members, KvStateMachine::new);
    for (String key : List.of("tls.certificate", "tls.key", "tls.authority")) {
      cluster.set(key, keyAndCertificate);
    }

    Endpoint http = Endpoint.parse(FreePorts.address());
    try (MonitoringServer server = MonitoringServer.open(http);
        QuorateNode node = cluster.start("n1")) {
      server.attach(node, () -> false);
      if (members == 1) {
        Await.until("n1 is the leader", () -> node.status().isServed());
      }

      assertThat(node.status().healthy()).isFalse();
      HttpResponse<String> health = MonitoringServerTest.get(http, "/health");
      assertThat(health.statusCode()).isEqualTo(503);
      assertThat(health.body()).contains("node.pem expired at");
      HttpResponse<String> ready = MonitoringServerTest.get(http, "/ready");
      assertThat(ready.statusCode()).isEqualTo(503);
      assertThat(ready.body()).contains("node.pem expired at");
      assertThat(MonitoringServerTest.get(http, "/metrics").body())
          .containsPattern("quorate_healthy\\{.*} 0.0")
          .containsPattern("quorate_certificate_remaining_seconds\\{.*} -\\d")
          .containsPattern("quorate_certificate_lifetime_seconds\\{.*} 86400.0");
    }
  }
}
