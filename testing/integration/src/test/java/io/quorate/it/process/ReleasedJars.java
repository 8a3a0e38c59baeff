// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import io.quorate.it.released.ReleaseArtifacts;
import io.quorate.sim.local.TestProcess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Provides the jars of the latest release. Uses the built checkout at {@code -Dquorate.release} if
 * that is set, and otherwise builds the release once from the git history into {@code .cache},
 * which survives {@code mvn clean}.
 */
final class ReleasedJars {
  private static final String CHECKOUT = System.getProperty("quorate.release", "");

  private ReleasedJars() {}

  /** Returns the built checkout. Skips the test if the release is not in the git history. */
  static Path checkout() throws IOException {
    return CHECKOUT.isEmpty() ? build(ReleaseArtifacts.LATEST) : Path.of(CHECKOUT);
  }

  /** Returns the directory with the jars of the distribution. */
  static Path directory() throws IOException {
    Path jars = checkout().resolve("cli/target/quorate/lib");
    assertThat(jars).as("the jars of the release").isDirectory();
    return jars.toAbsolutePath();
  }

  static String classPath() throws IOException {
    return directory() + File.separator + "*";
  }

  private static synchronized Path build(String commit) throws IOException {
    Path root = Path.of(System.getProperty("quorate.root"));
    Path directory = Files.createDirectories(root.resolve(".cache/releases"));
    Path checkout = directory.resolve(commit);
    if (!Files.exists(checkout)) {
      Path source = Files.createTempDirectory(directory, commit);
      String clone = "git clone -q --shared --no-checkout '%s' .".formatted(root);
      String failure = run(source, clone + " && git checkout -q " + commit);
      if (!failure.isEmpty()) {
        abort(
            "release %s is not in the git history of %s. Run \"git fetch --unshallow\", or pass a built checkout with -Dquorate.release. Output of git: %s"
                .formatted(commit, root, failure));
      }
      Files.move(source, checkout);
    }
    String failure = run(checkout, "./quorate --version"); // This builds the release if necessary.
    assertThat(failure).as("build of " + checkout).isEmpty();
    return checkout;
  }

  /** Runs a shell command. Returns its output if it fails, and an empty string otherwise. */
  private static String run(Path directory, String line) {
    try (TestProcess process =
        TestProcess.command("bash", "-c", line)
            .directory(directory)
            .unset("QUORATE_.*")
            .timeout(Duration.ofMinutes(30))
            .start()) {
      return process.awaitExit() == 0 ? "" : process.output();
    }
  }
}
