// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.docs;

import java.io.IOException;
import java.nio.file.Files;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Prepares what the text around a command assumes: a running group, a file that the reader has
 * written, a lost disk. Files come from the code blocks of the pages wherever these show them.
 */
final class Preconditions implements AutoCloseable {
  private static final String OPERATING = "docs/operating.md";
  private static final String SECURITY = "docs/operating/security.md";
  private static final String TESTING = "docs/testing-your-state-machine.md";
  private static final Pattern NEEDS_GROUP =
      Pattern.compile(
          "\\./quorate (kv|status|compare --config|admin (?!restore|verify|effects)).*");

  private final Shell shell;
  private final Replicas replicas;
  private final Checkout checkout;
  private @Nullable DeadLetters deadLetters;
  private boolean bucketStarted;

  Preconditions(Shell shell, Replicas replicas, Checkout checkout) {
    this.shell = shell;
    this.replicas = replicas;
    this.checkout = checkout;
  }

  /** Prepares for a command, and returns it with example values replaced by real ones. */
  String establish(String command) throws IOException {
    if (command.contains("admin effects")) {
      if (deadLetters == null) {
        deadLetters = new DeadLetters(shell);
      }
      return command.replace("4711.0", deadLetters.create());
    }
    writeFiles(command);
    prepareGroup(command);
    if (command.contains("--commands Puts")) {
      shell.write("Puts.java", Documents.codeBlock("docs/results.md", "class Puts"));
      shell.run(
          "\"$JAVA_HOME/bin/javac\" -proc:none -d classes -cp '"
              + Documents.ROOT
              + "/cli/target/quorate/lib/*' Puts.java");
    }
    if (command.contains("s3 probe") && !bucketStarted) {
      shell.start("./quorate s3 serve --port 9000").awaitOutput("ready");
      bucketStarted = true;
    }
    return command;
  }

  private void writeFiles(String command) throws IOException {
    if (command.contains("--config F")) {
      shell.write("F", Documents.read("samples/conf/raft-3.conf"));
    } else if (command.contains("--config s3.conf")) {
      shell.write(
          "s3.conf", "quorate { group = orders, backend = s3, s3 { store = folder, folder = b } }");
    } else if (command.contains("--config accounts.conf")) {
      shell.write("accounts.conf", Documents.codeBlock(OPERATING, "group = accounts"));
    } else if (command.contains("--config shop.conf") && !exists("shop.conf")) {
      writeAccessFiles();
    } else if (command.contains("--scenario lesson.txt")) {
      shell.write("lesson.txt", Documents.codeBlock("docs/lab.md", "# title:"));
    } else if (command.contains("--scenario quorate-sim-")) {
      String written = Replicas.option(command, "--scenario"); // A failed seed would write it.
      shell.write(written, Documents.read("samples/scenarios/normal.txt"));
    } else if (command.matches("mvn (.*exec:java.*|package|test)")) {
      writeAccountsProject(command.equals("mvn test"));
    }
  }

  private void prepareGroup(String command) throws IOException {
    if (command.contains("admin restore")) {
      replicas.ensureRunning("samples/conf/raft-3.conf");
      shell.run(Documents.codeBlock("docs/operating/backup.md", "admin backup"));
      replicas.stop();
    } else if (command.contains("--machine")) {
      replicas.stop();
    } else if (command.contains("recover --")) {
      replicas.ensureRunning(Replicas.option(command, "--config"));
      replicas.stop();
      shell.run("rm -r data/orders/n3");
    } else if (command.contains("admin remove n4")) {
      replicas.ensureRunning("F");
      replicas.serve("./quorate serve --config F --node n4 --join 10.0.0.4:7101");
      shell.run("./quorate admin add n4=10.0.0.4:7101 --config F");
    } else if (command.contains("admin move n3")) {
      replicas.ensureRunning("F");
      replicas.stop("n3");
      replicas.serve("./quorate serve --config F --node n3 --join 10.0.0.9:7101");
    } else if (NEEDS_GROUP.matcher(command).matches() || command.contains("--join")) {
      if (!command.contains("s3.conf")) {
        replicas.ensureRunning(Replicas.option(command, "--config"));
      }
    }
  }

  private void writeAccessFiles() throws IOException {
    String hash = shell.run(Documents.codeBlock(SECURITY, "openssl req"));
    String orders = Documents.codeBlock(SECURITY, "tokens {");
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
    checkout.build(Checkout.INSTALL);
    String pom = Documents.codeBlock(Documents.GETTING_STARTED, "<project");
    if (withTest) {
      int end = pom.lastIndexOf("</dependencies>");
      pom =
          pom.substring(0, end)
              + Documents.codeBlock(TESTING, "quorate-testkit")
              + "</dependencies>"
              + Documents.codeBlock(TESTING, "<build>")
              + "</project>";
      shell.write(
          "src/test/java/AccountsTest.java", Documents.codeBlock(TESTING, "class AccountsTest"));
    }
    shell.write("pom.xml", pom);
    shell.write(
        "src/main/java/Accounts.java",
        Documents.codeBlock(Documents.GETTING_STARTED, "class Accounts"));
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
