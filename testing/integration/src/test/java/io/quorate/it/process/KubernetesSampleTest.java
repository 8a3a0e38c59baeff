// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.FreePorts;
import io.quorate.sim.local.TestProcess;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the configuration and arguments of {@code samples/kubernetes} in local processes. Like a
 * pod, each process gets a new IP address, which is published in DNS only after it has started.
 */
@Tag("slow")
@Timeout(600)
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs several loopback addresses")
@ResourceLock(MultiProcessCluster.CPU)
final class KubernetesSampleTest {
  private static final Path SAMPLES =
      Path.of(System.getProperty("quorate.root"), "samples/kubernetes");
  private static final Pattern OPTION = Pattern.compile("(?m)^ +- (--.+)$");

  private record Pod(String name, String address, TestProcess process) {}

  private final int grpcPort = FreePorts.nextPort();
  private final int httpPort = FreePorts.nextPort();
  private final List<Pod> started = new ArrayList<>();
  @TempDir private Path directory;
  private HostsFile dns;
  private String manifest;

  @AfterEach
  void killPods() {
    started.forEach(pod -> pod.process.close());
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos"})
  void quorumSampleBootstrapsAndSurvivesARollingUpdate(String backend) throws IOException {
    load("quorum.yaml", "backend = " + backend);
    for (String name : List.of("orders-0", "orders-1", "orders-2")) {
      init("--node=" + name, "--set=data-dir=" + name);
      // The init container waits for this file.
      assertThat(directory.resolve(name + "/orders/" + name + "/identity")).exists();
    }
    Pod first = start("orders-0");
    publish(first);
    Await.until(
        () -> first.process.err().contains("waiting for the group id"), first.process::output);
    assertThat(probe(first, "/ready")).isEqualTo(503);

    bootstrapAndUpdate(List.of(first, start("orders-1"), start("orders-2")));
  }

  @Test
  void s3SampleBootstrapsAndSurvivesARollingUpdate() throws IOException {
    try (S3ServerProcess s3 = S3ServerProcess.start(directory)) {
      load("s3.yaml", "s3 { credentials = none, endpoint = \"" + s3.url() + "\" }");

      init();
      bootstrapAndUpdate(List.of(start("orders-0"), start("orders-1")));
    }
  }

  private void bootstrapAndUpdate(List<Pod> pods) throws IOException {
    for (Pod pod : pods) {
      publish(pod);
    }
    pods.forEach(pod -> awaitOk(pod, "/ready"));

    for (Pod old : pods.reversed()) {
      old.process.terminate();
      assertThat(old.process.awaitExit()).as(old.process.output()).isZero();
      runKvCommand("put", old.name, "written while stopped");
      Pod running = start(old.name);
      publish(running);
      awaitOk(running, "/ready");
    }
    assertThat(runKvCommand("scan")).contains(pods.stream().map(Pod::name).toList());
  }

  private void load(String sample, String overrides) throws IOException {
    dns = new HostsFile(directory);
    DocumentedCertificates.createIn(directory);
    manifest =
        Files.readString(SAMPLES.resolve(sample))
            .replace(":7101", ":" + grpcPort)
            .replace("/etc/quorate/", "");
    String config = manifest.substring(manifest.indexOf("quorate {"), manifest.indexOf("---"));
    Files.writeString(directory.resolve("quorate.conf"), config + "quorate {" + overrides + "}");
  }

  private void init(String... options) {
    List<String> arguments = new ArrayList<>(List.of("init", "--config=quorate.conf"));
    arguments.addAll(List.of(options));
    try (TestProcess process = dns.start("init", arguments)) {
      assertThat(process.awaitSuccess()).contains("created");
    }
  }

  private Pod start(String name) {
    String address = "127.0.1." + (started.size() + 1);
    String volume = manifest.contains("volumeClaimTemplates") ? name : address;
    List<String> arguments = new ArrayList<>(List.of("serve"));
    OPTION
        .matcher(manifest.replace("$(POD_NAME)", name))
        .results()
        .forEach(option -> arguments.add(option.group(1)));
    arguments.add("--set=listen=" + address);
    arguments.add("--set=http=" + address + ":" + httpPort);
    arguments.add("--set=data-dir=" + volume);
    Pod pod = new Pod(name, address, dns.start(name, arguments));
    started.add(pod);
    Await.until(() -> pod.process.err().contains("advertised as"), pod.process::output);
    awaitOk(pod, "/metrics");
    return pod;
  }

  private void publish(Pod pod) throws IOException {
    dns.put(pod.name + ".orders", pod.address);
  }

  private String runKvCommand(String... command) {
    List<String> arguments = new ArrayList<>(List.of("kv"));
    arguments.addAll(List.of(command));
    arguments.add("--config=quorate.conf");
    arguments.add("--timeout=60s");
    try (TestProcess client = dns.start("client", arguments)) {
      return client.awaitSuccess();
    }
  }

  private void awaitOk(Pod pod, String path) {
    Await.until(() -> probe(pod, path) == 200, pod.process::output);
  }

  /** Returns the HTTP status, or -1 if the connection fails. */
  private int probe(Pod pod, String path) {
    URI uri = URI.create("http://" + pod.address + ":" + httpPort + path);
    try {
      HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
      connection.setRequestMethod("HEAD");
      return connection.getResponseCode();
    } catch (IOException e) {
      return -1;
    }
  }
}
