// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import io.quorate.it.released.Released;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The {@code quorate} command of an earlier commit: of the built checkout that {@code
 * -Dquorate.release} names, else built from the git history of this source tree, once, into {@code
 * target}.
 */
final class ReleasedJars {
  private static final String CHECKOUT = System.getProperty("quorate.release", "");

  private ReleasedJars() {}

  /** Returns all releases, or only the one that is checked out at {@code -Dquorate.release}. */
  static List<String> selected() throws IOException, InterruptedException {
    List<String> releases = Released.names();
    if (CHECKOUT.isEmpty()) {
      return releases;
    }
    Process git =
        new ProcessBuilder("git", "-C", CHECKOUT, "rev-parse", "HEAD")
            .redirectErrorStream(true)
            .start();
    String head = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    git.waitFor();
    List<String> selected = releases.stream().filter(head::startsWith).toList();
    assertThat(selected)
        .withFailMessage(
            "-Dquorate.release must be a git checkout of one of %s, but HEAD of %s is: %s",
            releases, CHECKOUT, head)
        .isNotEmpty();
    return selected;
  }

  /** Its class path; skips the test where the history does not reach back to the commit. */
  static String of(String commit) throws IOException, InterruptedException {
    Path checkout = CHECKOUT.isEmpty() ? build(commit) : Path.of(CHECKOUT);
    Path jars = checkout.resolve("cli/target/quorate/lib");
    assertThat(jars).as("the jars of " + commit).isDirectory();
    return jars.toAbsolutePath() + File.separator + "*";
  }

  private static Path build(String commit) throws IOException, InterruptedException {
    Path root = Path.of(System.getProperty("quorate.root"));
    Path folder = Files.createDirectories(root.resolve("testing/integration/target/released"));
    Path checkout = folder.resolve(commit);
    if (!Files.exists(checkout)) {
      Path source = Files.createTempDirectory(folder, commit);
      String clone = "git clone -q --shared --no-checkout '%s' .".formatted(root);
      String failure = run(source, clone + " && git checkout -q " + commit);
      if (!failure.isEmpty()) {
        abort(
            "the released commit %s cannot be had from the git history of %s, run \"git fetch --unshallow\" or name a built checkout by -Dquorate.release: %s"
                .formatted(commit, root, failure));
      }
      Files.move(source, checkout);
    }
    String failure =
        run(checkout, "./quorate --version >&2 || echo failed"); // builds what is missing
    assertThat(failure).as("build of " + checkout).doesNotContain("failed");
    return checkout;
  }

  /** Runs a line of shell; returns what it printed, if it failed or not. */
  private static String run(Path folder, String line) throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(List.of("bash", "-c", line))
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .start();
    String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return process.waitFor() == 0 ? "" : text.isEmpty() ? "failed" : text;
  }
}
