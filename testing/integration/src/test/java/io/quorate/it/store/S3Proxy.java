// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.store;

import io.quorate.s3.aws.BucketConfig;
import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.FreePorts;
import io.quorate.sim.local.TestProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Runs S3Proxy in a child JVM, using the jars that {@code external.sh} downloads. */
final class S3Proxy implements AutoCloseable {

  private final TestProcess process;
  private final URI endpoint;

  private S3Proxy(TestProcess process, URI endpoint) {
    this.process = process;
    this.endpoint = endpoint;
  }

  /**
   * Starts a server with one bucket.
   *
   * @param provider the storage provider: {@code transient} or {@code filesystem}
   */
  static S3Proxy start(String provider, Path directory) throws IOException {
    Path jars =
        Path.of(
            System.getProperty("quorate.root"),
            "testing/integration",
            "target",
            "stock",
            "s3proxy");
    if (!Files.isDirectory(jars)) {
      throw new IOException("S3Proxy is not installed; run external.sh s3proxy to download it");
    }
    Path quiet =
        Files.writeString(
            directory.resolve("logback.xml"),
            "<configuration><root level=\"OFF\"/></configuration>");
    Path objects = Files.createDirectories(directory.resolve("objects"));
    URI endpoint = URI.create("http://127.0.0.1:" + FreePorts.nextPort());
    Path properties =
        Files.write(
            directory.resolve("s3proxy.properties"),
            List.of(
                "s3proxy.authorization=none",
                "s3proxy.endpoint=" + endpoint,
                "jclouds.provider=" + provider,
                "jclouds.identity=any",
                "jclouds.credential=thing",
                "jclouds.filesystem.basedir=" + objects));
    TestProcess process =
        TestProcess.java(jars + "/*", "org.gaul.s3proxy.Main")
            .jvmOptions("-Xmx512m", "-Dlogback.configurationFile=" + quiet)
            .arguments("--properties", properties.toString())
            .start();
    S3Proxy proxy = new S3Proxy(process, endpoint);
    try {
      proxy.awaitBucket();
    } catch (AssertionError e) {
      proxy.close();
      throw e;
    }
    return proxy;
  }

  private void awaitBucket() {
    HttpClient http = HttpClient.newHttpClient();
    HttpRequest create =
        HttpRequest.newBuilder(endpoint.resolve("/quorate"))
            .PUT(HttpRequest.BodyPublishers.noBody())
            .build();
    Await.until(
        () ->
            http.sendAsync(create, HttpResponse.BodyHandlers.discarding())
                .handle((response, failure) -> failure == null && response.statusCode() == 200)
                .join(),
        () -> "S3Proxy did not start: " + process.output());
  }

  BucketConfig bucket() {
    return BucketConfig.forEndpoint(endpoint, "quorate")
        .withKeys(new BucketConfig.AccessKeys("any", "thing"));
  }

  @Override
  public void close() {
    process.close();
  }
}
