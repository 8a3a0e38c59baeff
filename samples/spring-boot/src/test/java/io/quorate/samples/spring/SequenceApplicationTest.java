// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.node.QuorateNode;
import io.quorate.node.config.ConfigurationException;
import io.quorate.sim.contract.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

/** Runs the application with its own {@code application.yml}, on real sockets and disks. */
@Timeout(180)
final class SequenceApplicationTest {
  private static final String READINESS = "/actuator/health/readiness";

  private final List<Integer> ports = FreePorts.nextPorts(3);
  private final List<ConfigurableApplicationContext> instances = new ArrayList<>();
  private final HttpClient http = HttpClient.newHttpClient();
  @TempDir private Path directory;

  @AfterEach
  void stop() {
    http.close();
    instances.forEach(ConfigurableApplicationContext::close);
  }

  @Test
  void continuesTheSequenceAfterAnInstanceStops() throws Exception {
    var first = start("n1");
    var second = start("n2");
    var third = start("n3");
    for (var instance : instances) {
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> send(instance, "GET", READINESS).statusCode() == 200);
    }
    assertThat(send(first, "POST", "/sequences/invoice").body()).isEqualTo("1");

    first.close();

    assertThat(send(second, "POST", "/sequences/invoice").body()).isEqualTo("2");
    assertThat(send(third, "GET", "/sequences/invoice").body()).isEqualTo("2");
    assertThat(send(third, "GET", "/actuator/prometheus").body())
        .containsPattern("quorate_commands_applied_total\\{.*node=\"n3\"");
  }

  @Test
  void runsTheJobOnOneInstanceAndThenOnAnother() throws Exception {
    for (String node : List.of("n1", "n2", "n3")) {
      start(node, "--report.interval=50ms");
    }

    awaitOnlyReporter().close();

    awaitOnlyReporter();
  }

  private ConfigurableApplicationContext awaitOnlyReporter() {
    await().atMost(Duration.ofMinutes(1)).until(() -> !reporters(10).isEmpty());
    return assertThat(reporters(1)).singleElement().actual();
  }

  private List<ConfigurableApplicationContext> reporters(int runsMin) {
    return instances.stream()
        .filter(each ->
            each.isActive()
                && each.getBean(MeterRegistry.class).counter("report.runs").count() >= runsMin)
        .toList();
  }

  @Test
  void isLiveButNotReadyWithoutAQuorum() throws Exception {
    var instance = start("n1");

    assertThat(send(instance, "GET", "/actuator/health/liveness").statusCode()).isEqualTo(200);
    assertThat(send(instance, "GET", READINESS).statusCode()).isEqualTo(503);
    assertThat(send(instance, "GET", "/actuator/health").body()).contains("\"leader\":\"none\"");
  }

  @Test
  void reportsTheOutcomeOfAFailedCommand() throws Exception {
    var instance = start("n1", "--quorate.settings.limits.command=1 KiB");
    start("n2", "--quorate.settings.limits.command=1 KiB");
    start("n3", "--quorate.settings.limits.command=1 KiB");

    var response = send(instance, "POST", "/sequences/" + "x".repeat(2000));

    assertThat(response.statusCode()).isEqualTo(503);
    assertThat(response.body()).contains("\"outcome\":");
  }

  @Test
  void readsListsAndReplacesThemWhenOverridden() throws Exception {
    var configured = start("n1").getBean(QuorateNode.class);
    var overridden =
        start("n2", "--quorate.settings.access.operate[0]=replica").getBean(QuorateNode.class);

    assertThat(configured.config().effective()).containsPattern("operate.*replica,admin");
    assertThat(overridden.config().effective())
        .containsPattern("operate.*replica")
        .doesNotContainPattern("operate.*admin");
  }

  @Test
  void rejectsAMisspelledSetting() {
    assertThatThrownBy(() -> start("n1", "--quorate.settings.raft.pre-vot=true"))
        .rootCause()
        .isInstanceOf(ConfigurationException.class)
        .hasMessageContaining("raft.pre-vot");
  }

  private ConfigurableApplicationContext start(String node, String... overrides) throws Exception {
    Path token = Files.writeString(directory.resolve(node + ".token"), "a".repeat(64));
    byte[] hash = MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(token));
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "--quorate.node=" + node,
                "--server.port=0",
                "--spring.profiles.active=access",
                "--spring.main.banner-mode=off",
                "--logging.level.root=OFF",
                "--DATA_DIR=" + directory,
                "--REPLICA_TOKEN_FILE=" + token,
                "--REPLICA_TOKEN_SHA256=" + HexFormat.of().formatHex(hash),
                "--ADMIN_TOKEN_SHA256=" + "b".repeat(64)));
    for (int i = 0; i < ports.size(); i++) {
      arguments.add("--quorate.settings.members.n" + (i + 1) + "=127.0.0.1:" + ports.get(i));
    }
    arguments.addAll(List.of(overrides));
    instances.add(
        SpringApplication.run(SequenceApplication.class, arguments.toArray(String[]::new)));
    return instances.getLast();
  }

  private HttpResponse<String> send(
      ConfigurableApplicationContext instance, String method, String path)
      throws IOException, InterruptedException {
    String port = instance.getEnvironment().getRequiredProperty("local.server.port");
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
            .method(method, HttpRequest.BodyPublishers.noBody())
            .build();
    return http.send(request, HttpResponse.BodyHandlers.ofString());
  }
}
