// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.docs;

import io.quorate.it.process.ChildClassPath;
import io.quorate.sim.contract.FreePorts;
import io.quorate.sim.local.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Runs bash commands in a working directory. Closing the shell kills any processes that are still
 * running.
 *
 * <p>Every address in a command or file is replaced by a free loopback port, so that no command
 * reaches a server that the test did not start.
 */
final class Shell implements AutoCloseable {
  private static final Duration EXIT_TIMEOUT = Duration.ofMinutes(15);
  private static final Pattern ADDRESS =
      Pattern.compile("(?:(\\d+\\.\\d+\\.\\d+\\.\\d+):|(--port |http=))(\\d+)");

  // Disable the C2 compiler, because these JVMs are too short-lived to benefit from it. Ignore
  // JMH's lock, because several of them may run JMH concurrently.
  private static final String JVM_OPTIONS =
      "-XX:TieredStopAtLevel=1 -Djmh.ignoreLock=true -Xlog:cds*=off";
  private static final Path CLASS_ARCHIVE = Path.of("target/documented.jsa").toAbsolutePath();

  private static final Pattern QUORUM_BACKEND =
      Pattern.compile("(?m)^ *backend = (raft|vsr|paxos)");

  /** Keeps a busy machine from causing elections, during which {@code status} reports failure. */
  private static final String STABLE_LEADER =
      """

      quorate.raft.election-timeout = 2 s .. 3 s
      quorate.paxos.election-timeout = 2 s .. 3 s
      quorate.vsr.view-change-timeout = 3 s
      """;

  private final Path directory;
  private final Map<String, Integer> ports = new HashMap<>();
  private final List<TestProcess> jobs = new ArrayList<>();
  private String exports = "";

  Shell(Path directory) {
    this.directory = directory;
  }

  Path directory() {
    return directory;
  }

  /** Creates the class data sharing archive that shortens the startup of all later commands. */
  void createClassArchive() throws IOException {
    run(
        "QUORATE_OPTS='%s -XX:ArchiveClassesAtExit=%s' ./quorate %s"
            .formatted(JVM_OPTIONS, CLASS_ARCHIVE, ChildClassPath.TRAINING_RUN));
  }

  /** Writes a file relative to the working directory. */
  void write(String name, String content) throws IOException {
    Path file = directory.resolve(name);
    Files.createDirectories(file.getParent());
    String timeouts = QUORUM_BACKEND.matcher(content).find() ? STABLE_LEADER : "";
    Files.writeString(file, withFreePorts(content) + timeouts);
  }

  /** Runs a command to completion, asserts that it exits with status 0, and returns its output. */
  String run(String line) throws IOException {
    return start(line).awaitSuccess();
  }

  /** Sets a variable, given as NAME=VALUE, for all later commands. */
  void export(String assignment) {
    exports += "export " + assignment + "; ";
  }

  /** Starts a command line. */
  TestProcess start(String line) throws IOException {
    TestProcess job =
        TestProcess.command("bash", "-ec", exports + withFreePorts(line))
            .name(line)
            .directory(directory)
            .mergeOutput()
            .timeout(EXIT_TIMEOUT)
            .unset("QUORATE_.*|CLASSPATH")
            .set("JAVA_HOME", System.getProperty("java.home"))
            .set("QUORATE_BUILD", "off")
            .set("QUORATE_OPTS", JVM_OPTIONS + " -XX:SharedArchiveFile=" + CLASS_ARCHIVE)
            .set("AWS_ENDPOINT_URL", withFreePorts("http://127.0.0.1:9000"))
            .start();
    jobs.add(job);
    job.input("");
    return job;
  }

  private String withFreePorts(String text) {
    return ADDRESS
        .matcher(text)
        .replaceAll(match -> {
          String host = match.group(1) == null ? "127.0.0.1" : match.group(1);
          int port =
              ports.computeIfAbsent(host + ":" + match.group(3), address -> FreePorts.nextPort());
          return (match.group(1) == null ? match.group(2) : "127.0.0.1:") + port;
        });
  }

  @Override
  public void close() {
    jobs.forEach(TestProcess::close);
  }
}
