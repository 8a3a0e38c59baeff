// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.FreePorts;
import io.quorate.sim.local.TestProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;

/** Kills S3 replicas and a SeaweedFS server under load. Run it with {@code external.sh seaweed}. */
class SeaweedCrashRecoveryTest extends AbstractExternalStoreTest {
  private final Map<String, Integer> ports = new TreeMap<>();
  @AutoClose private TestProcess server;

  @Override
  MultiProcessCluster startGroup() throws IOException {
    Files.createDirectories(workDir.resolve("store"));
    for (String service : List.of("master", "volume", "filer", "s3")) {
      ports.put(service + ".port", FreePorts.nextPort());
      ports.put(service + ".port.grpc", FreePorts.nextPort());
    }
    startServer();
    // The probe passes, but takes a minute: SeaweedFS 4.18 delays the writes that lose a race.
    return startOnBucket("orders", url("s3"), "s3 { region = us-east-1, probe = false }");
  }

  private String url(String service) {
    return "http://127.0.0.1:" + ports.get(service + ".port");
  }

  private void startServer() {
    TestProcess.Builder weed =
        TestProcess.command("weed", "-logtostderr", "server", "-dir=store", "-s3")
            .arguments("-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-master.telemetry=false")
            .arguments("-master.peers=none", "-master.volumeSizeLimitMB=64", "-volume.max=40")
            .arguments("-s3.port.iceberg=0", "-filer.localSocket=f.sock", "-s3.localSocket=s3.sock")
            .directory(workDir)
            .set("HOME", workDir.toString());
    ports.forEach((name, port) -> weed.arguments("-" + name + "=" + port));
    server = weed.start();
    // Writing a file through the filer also creates the bucket.
    Await.until(
        "the store is writable", () -> succeeds("PUT", url("filer") + "/buckets/orders/ready"));
    Await.until("the S3 gateway is ready", () -> succeeds("GET", url("s3") + "/status"));
  }

  private static boolean succeeds(String method, String url) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(url))
            .method(method, HttpRequest.BodyPublishers.ofString("x"))
            .timeout(Await.TIMEOUT)
            .build();
    try (HttpClient http = HttpClient.newHttpClient()) {
      return http.sendAsync(request, HttpResponse.BodyHandlers.discarding())
          .handle((response, failure) -> failure == null && response.statusCode() < 300)
          .join();
    }
  }

  @Override
  void crashAndRestartStore() {
    server.close();
    startServer();
  }
}
