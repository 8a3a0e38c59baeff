// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.store;

import io.quorate.s3.aws.BucketConfig;
import io.quorate.sim.contract.FreePorts;
import io.quorate.sim.local.TestProcess;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;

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

  /** Creates and starts a cluster, and waits until it is ready. */
  public static CephGateway start(Path directory) {
    CephGateway gateway = new CephGateway(directory, FreePorts.nextPort(), FreePorts.nextPort());
    try {
      gateway.run("start", directory.toString(), Integer.toString(gateway.port));
    } catch (AssertionError e) {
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
  public void crash() {
    run("kill", directory.toString());
    run("resume", directory.toString());
  }

  private void run(String... arguments) {
    TestProcess.command(System.getProperty("quorate.root") + "/testing/integration/ceph/ceph.sh")
        .arguments(arguments)
        .set("OBJECTSTORE", "bluestore")
        .set("MON_PORT", Integer.toString(monitorPort))
        .timeout(Duration.ofMinutes(MINUTES_MAX))
        .run();
  }

  @Override
  public void close() {
    run("kill", directory.toString());
  }
}
