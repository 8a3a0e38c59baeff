// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.local.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Runs the commands of one documentation section in order, in a single working directory. */
final class DocumentSectionRunner implements AutoCloseable {
  private static final int SIGTERM_STATUS = 143;

  /**
   * Maps the prefix of each command that may exit with status 1 to the text that it must print in
   * that case.
   */
  private static final Map<String, String> MAY_FAIL =
      Map.of(
          "./quorate admin check", "NODE", // The check may fail on a busy machine.
          "./quorate admin transfer --config shop.conf", "shop is not authorized to operate",
          "./quorate exercise grade my-raft", "no leader was elected",
          "./quorate sim --without last-term", "Without the rule");

  private final Shell shell;
  private final SourceCheckout checkout;
  private final DocumentedGroup replicas;
  private final CommandPrerequisites preconditions;
  private final Set<String> alreadyRun;
  private final List<TestProcess> servers = new ArrayList<>();

  /**
   * Creates a runner for one section.
   *
   * @param alreadyRun the commands that any section has run, so that slow commands are not repeated
   */
  DocumentSectionRunner(Shell shell, SourceCheckout checkout, Set<String> alreadyRun) {
    this.shell = shell;
    this.checkout = checkout;
    this.alreadyRun = alreadyRun;
    replicas = new DocumentedGroup(shell);
    preconditions = new CommandPrerequisites(shell, replicas, checkout);
  }

  /** Runs the commands, then stops the servers that they started. */
  void runAll(List<String> commands) throws IOException {
    for (String command : commands) {
      run(CommandOverrides.apply(preconditions.prepare(command)));
    }
    replicas.stop();
    servers.forEach(
        job -> assertThat(job.terminate().awaitExit()).as(job::output).isIn(0, SIGTERM_STATUS));
  }

  private void run(String line) throws IOException {
    if (line.equals(SourceCheckout.INSTALL)) {
      checkout.build(line);
    } else if (line.startsWith("mvn ")) {
      runMaven(line);
    } else if (line.startsWith("./quorate serve ") && !line.contains("--print-config")) {
      replicas.serve(line);
    } else if (line.matches("\\./quorate (s3 serve|lab)\\b.*")) {
      TestProcess server = shell.start(line);
      server.awaitLine("ready");
      servers.add(server);
    } else if (!line.matches("\\./quorate (compare|bench)\\b.*") || alreadyRun.add(line)) {
      runToEnd(line);
    }
    if (line.matches("\\./quorate admin (remove|replace) .*")) {
      replicas.awaitRemoved(line.split(" ")[3]);
    }
  }

  private void runMaven(String line) throws IOException {
    if (!Files.exists(shell.directory().resolve("pom.xml"))) {
      checkout.build(line);
    } else if (line.contains("exec:java")) {
      assertThat(checkout.runMaven(shell, line)).contains("ann has -200, ben 200");
      assertThat(checkout.runMaven(shell, line)).contains("ann has -400, ben 400");
    } else if (line.equals("mvn test")) {
      assertThat(checkout.runMaven(shell, line)).containsPattern("Tests run: [1-9]");
    } else {
      checkout.runMaven(shell, line);
    }
  }

  private void runToEnd(String line) throws IOException {
    TestProcess job = shell.start(line);
    int status = job.awaitExit();
    String output = job.out();
    boolean failedAsDocumented =
        status == 1
            && MAY_FAIL.entrySet().stream()
                .anyMatch(
                    each -> line.startsWith(each.getKey()) && output.contains(each.getValue()));
    assertThat(status == 0 || failedAsDocumented)
        .as("exit status %s of %s", status, job.output())
        .isTrue();
    assertThat(output)
        .as("output of %s", line)
        .isNotBlank()
        .doesNotContain("NoClassDefFoundError", "ClassNotFoundException", "\tat io.quorate.");
    if (line.startsWith("./quorate kv get greeting")) {
      assertThat(output.lines()).contains("hello");
    }
  }

  @Override
  public void close() {
    preconditions.close();
    shell.close();
  }
}
