// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.store;

import io.quorate.s3.aws.BucketConfig;
import io.quorate.sim.contract.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * A local Ceph cluster with a RADOS gateway, managed by {@code testing/integration/ceph/ceph.sh}.
 */
public final class CephGateway implements AutoCloseable {
  /** The name of the bucket that the script creates. */
  public static final String BUCKET = "quorate";

  private static final int MINUTES_MAX = 5;

  private final Path directory;
  private final int port;
  private final int monitorPort;

  private CephGateway(Path directory, int port, int monitorPort) {
    this.directory = directory;
    this.port = port;
    this.monitorPort = monitorPort;
  }

  /**
   * Creates and starts a cluster, and waits until it is ready.
   *
   * @throws IOException if the script fails; the message contains its output
   */
  public static CephGateway start(Path directory) throws IOException {
    CephGateway gateway = new CephGateway(directory, FreePorts.nextPort(), FreePorts.nextPort());
    try {
      gateway.run("start", directory.toString(), Integer.toString(gateway.port));
    } catch (IOException e) {
      gateway.close();
      throw e;
    }
    return gateway;
  }

  /** Returns the URL of the gateway. */
  public String url() {
    return "http://127.0.0.1:" + port;
  }

  /** Returns the address and credentials of the bucket. */
  public BucketConfig bucket() {
    return BucketConfig.forEndpoint(URI.create(url()), BUCKET)
        .withKeys(new BucketConfig.AccessKeys("probe", "probesecret"));
  }

  /** Kills all daemons with SIGKILL and restarts them. */
  public void crash() throws IOException {
    run("kill", directory.toString());
    run("resume", directory.toString());
  }

  private void run(String... arguments) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(
        Path.of(System.getProperty("quorate.root"), "testing/integration", "ceph", "ceph.sh")
            .toString());
    command.addAll(List.of(arguments));
    Path log = Files.createTempFile("ceph", ".log");
    try {
      ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
      // Redirect the output to a file. With a pipe, the daemons would inherit it and keep it open
      // after the script exits.
      builder.redirectOutput(log.toFile());
      builder
          .environment()
          .putAll(Map.of("OBJECTSTORE", "bluestore", "MON_PORT", Integer.toString(monitorPort)));
      Process process = builder.start();
      boolean ended = process.waitFor(MINUTES_MAX, TimeUnit.MINUTES);
      if (!ended || process.exitValue() != 0) {
        process.destroyForcibly();
        throw new IOException(
            "cannot run Ceph; %s failed with: %s"
                .formatted(String.join(" ", command), Files.readString(log).strip()));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException(e);
    } finally {
      Files.deleteIfExists(log);
    }
  }

  @Override
  public void close() {
    try {
      run("kill", directory.toString());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
