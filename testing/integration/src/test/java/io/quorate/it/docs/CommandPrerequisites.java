// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.docs;

import java.io.IOException;
import java.nio.file.Files;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Sets up the prerequisites of a documented command, such as a running group, a file that the
 * reader has created, or a lost disk. Where possible, file contents are taken from the code blocks
 * in the documentation.
 */
final class CommandPrerequisites implements AutoCloseable {
  private static final String OPERATING = "docs/operating/README.md";
  private static final String SECURITY = "docs/operating/security.md";
  private static final String TESTING = "docs/using/testing-your-state-machine.md";
  private static final String BUCKET_RECIPE = "docs/using/leader-from-a-bucket.md";
  private static final String SOLVE_EXERCISE =
      "mkdir my-raft; cp -R samples/teaching-raft/src my-raft";
  private static final Pattern NEEDS_GROUP =
      Pattern.compile(
          "\\./quorate (kv|lock|status|compare --config|admin (?!restore|verify|effects)).*");

  private final Shell shell;
  private final DocumentedGroup replicas;
  private final SourceCheckout checkout;
  private @Nullable DeadLetterFixture deadLetters;
  private boolean bucketStarted;

  CommandPrerequisites(Shell shell, DocumentedGroup replicas, SourceCheckout checkout) {
    this.shell = shell;
    this.replicas = replicas;
    this.checkout = checkout;
  }

  /**
   * Sets up the prerequisites of a command, and returns the command with its example values
   * replaced by real ones.
   */
  String prepare(String command) throws IOException {
    if (command.contains("admin effects")) {
      if (deadLetters == null) {
        deadLetters = new DeadLetterFixture(shell);
      }
      return command.replace("4711.0", deadLetters.create());
    }
    writeFiles(command);
    prepareGroup(command);
    if (command.contains("--commands Puts")) {
      shell.write(
          "Puts.java",
          DocumentationFiles.codeBlock("docs/benchmarking/compare-command.md", "class Puts"));
      shell.run(
          "\"$JAVA_HOME/bin/javac\" -proc:none -d classes -cp '"
              + DocumentationFiles.ROOT
              + "/cli/target/quorate/lib/*' Puts.java");
    }
    if (command.contains("Raft.java")) {
      shell.run(SOLVE_EXERCISE);
    }
    if (command.startsWith("./quorate sim --backend teaching")) {
      shell.run(SOLVE_EXERCISE);
      shell.run("./quorate exercise grade my-raft --test agreement");
      shell.export("QUORATE_CLASSPATH=my-raft/target/graded");
    }
    if (command.contains("s3 probe") && !bucketStarted) {
      shell.start("./quorate s3 serve --port 9000").awaitLine("ready");
      bucketStarted = true;
    }
    return command;
  }

  private void writeFiles(String command) throws IOException {
    if (command.contains("--config F")) {
      shell.write("F", DocumentationFiles.read("samples/conf/raft-3.conf"));
    } else if (command.contains("--config s3.conf")) {
      shell.write(
          "s3.conf", "quorate { group = orders, backend = s3, s3 { store = folder, folder = b } }");
    } else if (command.contains("--config accounts.conf")) {
      shell.write("accounts.conf", DocumentationFiles.codeBlock(OPERATING, "group = accounts"));
    } else if (command.contains("--config shop.conf") && !exists("shop.conf")) {
      writeAccessFiles();
    } else if (command.contains("--scenario lesson.txt")) {
      shell.write("lesson.txt", DocumentationFiles.codeBlock("docs/learning/lab.md", "# title:"));
    } else if (command.contains("--scenario quorate-sim-")) {
      // Create the scenario file that the simulator would write after a failed run.
      String written = DocumentedGroup.option(command, "--scenario");
      shell.write(written, DocumentationFiles.read("samples/scenarios/normal.txt"));
    } else if (command.matches("mvn (.*exec:java.*|package|test)")) {
      writeAccountsProject(command.equals("mvn test"));
    }
  }

  private void prepareGroup(String command) throws IOException {
    if (command.contains("admin restore")) {
      replicas.ensureRunning("samples/conf/raft-3.conf");
      shell.run(DocumentationFiles.codeBlock("docs/operating/backup.md", "admin backup"));
      replicas.stop();
    } else if (command.contains("quorate replay")) {
      replicas.ensureRunning("samples/conf/raft-3.conf");
      replicas.stop();
    } else if (command.contains("admin rebuild")) {
      if (!exists("data")) {
        replicas.ensureRunning("samples/conf/s3-1.conf");
        shell.run("./quorate kv put greeting hello --config samples/conf/s3-1.conf");
        replicas.stop();
      }
    } else if (command.contains("--machine")) {
      replicas.stop();
    } else if (command.contains("recover --lost-disk")) {
      replicas.ensureRunning(DocumentedGroup.option(command, "--config"));
      replicas.stop("n3");
      shell.run("rm -r data/orders/n3");
    } else if (command.contains("recover --force-members")) {
      replicas.ensureRunning(DocumentedGroup.option(command, "--config"));
      replicas.stop();
    } else if (command.contains("admin remove n4")) {
      replicas.ensureRunning("F");
      replicas.serve("./quorate serve --config F --node n4 --join 10.0.0.4:7101");
      shell.run(CommandOverrides.apply("./quorate admin add n4=10.0.0.4:7101 --config F"));
      replicas.awaitReady();
    } else if (command.contains("admin move n3")) {
      replicas.ensureRunning("F");
      replicas.stop("n3");
      replicas.serve("./quorate serve --config F --node n3 --join 10.0.0.9:7101");
    } else if (command.contains("locks list --connect")) {
      startNightly(DocumentedGroup.option(command, "--connect"));
    } else if (NEEDS_GROUP.matcher(command).matches() || command.contains("--join")) {
      if (!command.contains("s3.conf")) {
        replicas.ensureRunning(DocumentedGroup.option(command, "--config"));
      }
    }
  }

  private void startNightly(String address) throws IOException {
    shell.write("Nightly.java", DocumentationFiles.codeBlock(BUCKET_RECIPE, "class Nightly"));
    shell.write("jobs.properties", DocumentationFiles.codeBlock(BUCKET_RECIPE, "s3.folder"));
    String line =
        "\"$JAVA_HOME/bin/java\" -cp '%s/cli/target/quorate/lib/*' Nightly.java jobs.properties"
            + " pod-1 %s";
    shell.start(line.formatted(DocumentationFiles.ROOT, address)).awaitLine("leading with token");
  }

  private void writeAccessFiles() throws IOException {
    shell.run(DocumentationFiles.codeBlock(SECURITY, "mkdir -p tls"));
    String hash = shell.run(DocumentationFiles.codeBlock(SECURITY, "sha256sum"));
    String orders = DocumentationFiles.codeBlock(SECURITY, "tokens {");
    shell.write(
        "orders.conf",
        orders.replaceAll("\\p{XDigit}{64}", hash.replaceAll("(?s).*(\\p{XDigit}{64}).*", "$1")));
    String client = orders.substring(0, orders.indexOf("  tls {"));
    shell.write("shop.conf", client + "tls.authority = tls/authority.pem }");
    shell.write(
        "ann.conf",
        client
            + "tls { certificate = tls/ann.pem, key = tls/ann.key, authority = tls/authority.pem }"
            + " }");
    replicas.ensureRunning("orders.conf");
  }

  private void writeAccountsProject(boolean withTest) throws IOException {
    checkout.build(SourceCheckout.INSTALL);
    String pom = DocumentationFiles.codeBlock(DocumentationFiles.GETTING_STARTED, "<project");
    if (withTest) {
      int end = pom.lastIndexOf("</dependencies>");
      pom =
          pom.substring(0, end)
              + DocumentationFiles.codeBlock(TESTING, "quorate-testkit")
              + pom.substring(end);
      shell.write(
          "src/test/java/AccountsTest.java",
          DocumentationFiles.codeBlock(TESTING, "class AccountsTest"));
    }
    shell.write("pom.xml", pom);
    shell.write(
        "src/main/java/Accounts.java",
        DocumentationFiles.codeBlock(DocumentationFiles.GETTING_STARTED, "class Accounts"));
  }

  private boolean exists(String file) {
    return Files.exists(shell.directory().resolve(file));
  }

  @Override
  public void close() {
    if (deadLetters != null) {
      deadLetters.close();
    }
  }
}
