// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs {@code quorate serve} in a child process. */
final class ReplicaProcess implements AutoCloseable {
  private final String node;
  private final ChildJvm jvm;

  private ReplicaProcess(String node, ChildJvm jvm) {
    this.node = node;
    this.jvm = jvm;
  }

  /** Starts a replica without waiting until it is ready. */
  static ReplicaProcess start(Path config, String node, String... more) {
    List<String> arguments = new ArrayList<>();
    arguments.addAll(List.of("serve", "--config", config.toString(), "--node", node));
    arguments.addAll(List.of(more));
    Path directory = config.toAbsolutePath().getParent();
    return new ReplicaProcess(node, ChildJvm.start(node, directory, arguments));
  }

  /** Starts a replica in a custom environment, without waiting until it is ready. */
  static ReplicaProcess startOn(
      ChildJvm.ProcessEnvironment machine, Path config, String node, String... options) {
    return new ReplicaProcess(
        node,
        ChildJvm.startOn(
            machine,
            node,
            config.toAbsolutePath().getParent(),
            List.of(options),
            List.of("serve", "--config", config.toString(), "--node", node)));
  }

  /** Starts a replica with the jars of another release, without waiting until it is ready. */
  static ReplicaProcess startRelease(String classPath, Path config, String node) {
    return new ReplicaProcess(
        node,
        ChildJvm.start(
            node,
            config.toAbsolutePath().getParent(),
            classPath,
            ChildJvm.MAIN,
            List.of("serve", "--config", config.toString(), "--node", node)));
  }

  /** Waits until the replica prints its ready line, and returns that line. */
  String awaitReady() {
    return jvm.awaitLine(line -> line.startsWith(node + " is ready: "));
  }

  /** Sends SIGKILL without waiting for the process to exit. */
  void kill() {
    jvm.kill();
  }

  /** Sends SIGTERM for a graceful shutdown, without waiting for the process to exit. */
  void terminate() {
    jvm.terminate();
  }

  boolean isAlive() {
    return jvm.isAlive();
  }

  /** Waits for the process to exit, and returns its exit status. */
  int awaitExit() {
    return jvm.awaitExit();
  }

  String out() {
    return jvm.out();
  }

  String err() {
    return jvm.err();
  }

  String output() {
    return jvm.output();
  }

  @Override
  public void close() {
    jvm.close();
  }
}
