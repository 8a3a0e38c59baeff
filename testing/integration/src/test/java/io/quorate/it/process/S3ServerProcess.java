// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import io.quorate.sim.contract.FreePorts;
import io.quorate.sim.local.TestProcess;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Runs {@code quorate s3 serve} in a child process that keeps its port and directory across
 * restarts.
 */
final class S3ServerProcess implements AutoCloseable {
  private final Path directory;
  private final int port;
  private TestProcess jvm;

  private S3ServerProcess(Path directory, int port) {
    this.directory = directory;
    this.port = port;
    this.jvm = launch();
  }

  /**
   * Starts the server and waits until it is ready. Its objects and output are stored in the given
   * directory.
   */
  static S3ServerProcess start(Path directory) throws IOException {
    S3ServerProcess endpoint = new S3ServerProcess(directory, FreePorts.nextPort());
    var _ = endpoint.awaitReady();
    return endpoint;
  }

  private TestProcess launch() {
    return QuorateJvm.current(directory)
        .arguments("s3", "serve", "--directory-buckets", "--port", "" + port)
        .arguments("--folder", directory.resolve("s3").toString())
        .start();
  }

  private String awaitReady() {
    return jvm.awaitLine("ready: S3 at ");
  }

  /**
   * Kills the server with SIGKILL, which drops all connections, and restarts it with the same data.
   */
  void killAndRestart() {
    jvm.close();
    jvm = launch();
    var _ = awaitReady();
  }

  String url() {
    return "http://127.0.0.1:" + port;
  }

  @Override
  public void close() {
    jvm.close();
  }
}
