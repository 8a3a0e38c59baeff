// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.serve;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.bench.Forwarding;
import io.quorate.cli.GroupFixture;
import io.quorate.node.QuorateNode;
import io.quorate.node.config.Endpoint;
import io.quorate.node.plugin.StartException;
import io.quorate.samples.kv.KvStateMachine;
import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the metrics, health and readiness endpoints. */
@Tag("full")
class MonitoringServerTest extends GroupFixture {

  private final Endpoint at = Endpoint.parse(FreePorts.address());
  @AutoClose private final MonitoringServer pages = MonitoringServer.open(at);

  static HttpResponse<String> get(Endpoint at, String path) {
    try (HttpClient client = HttpClient.newHttpClient()) {
      HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + at + path)).build();
      return Await.value(client.sendAsync(request, HttpResponse.BodyHandlers.ofString()));
    }
  }

  @Test
  void readinessRequiresLeaderButHealthDoesNot() throws Exception {
    AtomicBoolean ending = new AtomicBoolean();
    create("raft", 3).startAll();
    assertThat(get(at, "/ready").statusCode()).isEqualTo(503);
    assertThat(get(at, "/health").statusCode()).isEqualTo(200);
    group.awaitLeader();
    QuorateNode node = group.node("n1");
    pages.attach(node, ending::get);

    Await.untilAsserted(() -> assertThat(get(at, "/ready").statusCode()).isEqualTo(200));
    assertThat(get(at, "/metrics").body())
        .contains("quorate_role{backend=\"raft\",group=\"orders\",node=\"n1\",role=\"leader\"}")
        .contains("quorate_command_time_within_total{")
        .contains("jvm_memory_used_bytes{");
    assertThat(get(at, "/other").statusCode()).isEqualTo(404);
    ending.set(true);
    assertThat(get(at, "/ready").body()).contains("\"why\":\"is ending\"");
    ending.set(false);

    group.kill("n2");
    group.kill("n3");
    Await.until("n1 has lost the leader", () -> !node.status().isServed());
    HttpResponse<String> ready = get(at, "/ready");
    assertThat(ready.statusCode()).isEqualTo(503);
    JsonNode json = new ObjectMapper().readTree(ready.body());
    assertThat(json.get("ok").booleanValue()).isFalse();
    assertThat(json.get("why").textValue()).startsWith("no leader known: ");
    assertThat(get(at, "/health").statusCode()).isEqualTo(200);

    // n1 keeps starting elections, so its role history can change between two commands.
    Await.untilAsserted(() -> assertStatusShowsRoleHistory());
  }

  private void assertStatusShowsRoleHistory() {
    JsonNode json = run("status --json").json();
    List<String> roles = json.get("replicas").get(0).findValuesAsText("since");
    assertThat(roles.stream().map(Instant::parse).toList()).hasSizeGreaterThan(1).isSorted();
    assertThat(run("status").out()).contains(" in epoch ", " at " + roles.getLast());
  }

  @Test
  void onlyTheMisconfiguredReplicaIsUnhealthy() throws Exception {
    create("raft", 3);
    QuorateNode n1 = group.start("n1");
    QuorateNode n3 = group.start(group.config("n3", Map.of("backend", "vsr")));
    group.start("n2");
    pages.attach(n1, () -> false);
    Await.until(
        "all members have the group id",
        () -> group.nodes().stream().allMatch(node -> node.status().identity().isKnown()));
    group.kill("n2");
    Await.untilAsserted(() -> assertThat(n1.status().health()).contains("configuration mismatch"));
    assertThat(get(at, "/health").statusCode()).as("without a leader").isEqualTo(200);

    group.start("n2");
    Await.untilAsserted(() -> assertThat(get(at, "/ready").statusCode()).isEqualTo(200));
    assertThat(get(at, "/health").statusCode()).as("with a leader").isEqualTo(200);

    pages.attach(n3, () -> false);
    Await.until("both peers reject n3", () -> n3.status().hasLocalNetworkFault());
    assertThat(get(at, "/health").statusCode()).isEqualTo(503);
  }

  @Test
  void reportsAddressInUse() throws IOException {

    assertThatThrownBy(() -> MonitoringServer.open(at))
        .isInstanceOf(StartException.class)
        .hasMessageStartingWith("cannot serve HTTP on " + at + ": ")
        .hasMessageContaining("set 'quorate.http' to a free port");
  }

  @ParameterizedTest
  @CsvSource({"raft, ''", "vsr, ''", "paxos, ''", "s3, ''", "s3, s3.read-barrier = committed"})
  void restartedReplicaIsNotReadyUntilItHasCaughtUp(String backend, String settings)
      throws IOException {
    CompletableFuture<Boolean> applying = new CompletableFuture<>();
    CompletableFuture<Boolean> resume = new CompletableFuture<>();
    create(backend, 3).configure(settings).startAll();
    group.nodes().forEach(node -> Await.until("the group is ready", node::isReady));
    String n3 = "n3";
    group.kill(n3);
    Await.untilAsserted(() -> run("kv put missed 1").assertSucceeds());

    QuorateNode restarted = group.start(n3, pausedStore(applying, resume));
    pages.attach(restarted, () -> false);
    try {
      Await.until(
          "n3 is applying the missed command",
          () -> {
            assertThat(restarted.isReady()).isFalse();
            return applying.isDone() && restarted.status().isServed();
          });
      assertThat(get(at, "/ready").statusCode()).isEqualTo(503);
      Await.untilAsserted(() -> assertThat(get(at, "/ready").body()).contains("is catching up"));
    } finally {
      resume.complete(true);
    }
    Await.untilAsserted(() -> assertThat(get(at, "/ready").statusCode()).isEqualTo(200));
  }

  /** Returns a key-value store whose commands block until {@code resume} completes. */
  private static StateMachine pausedStore(
      CompletableFuture<Boolean> applying, CompletableFuture<Boolean> resume) {
    return Forwarding.intercept(
        StateMachine.class,
        new KvStateMachine(),
        "apply",
        (_, apply) -> {
          applying.complete(true);
          resume.join();
          return apply.call();
        });
  }
}
