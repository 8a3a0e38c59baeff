// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.docs;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Runs every documented command through the launcher, on the distribution that was built last.
 * Other tests use Maven's class path, so only this one detects a jar that is missing from the
 * distribution.
 *
 * <p>{@code -Dquorate.section=REGEX} selects the sections whose page or heading contains a match.
 */
@Tag("external")
final class DocumentedCommandsTest {
  private static final Pattern SELECTED =
      Pattern.compile(System.getProperty("quorate.section", ""));
  private static final String RUN_BY_CI = "CI runs these tests itself";

  /** Maps the prefix of each skipped command to the reason for skipping it. */
  private static final Map<String, String> NOT_RUN =
      Map.of(
          "mvn verify", RUN_BY_CI,
          "mvn -q -Pfast,lab", RUN_BY_CI,
          "mvn -q -Pfast -pl backend-s3,backend-raft,backend-vsr,backend-paxos", RUN_BY_CI);

  @TempDir private static Path scratch;

  @TestFactory
  @Execution(ExecutionMode.CONCURRENT)
  Stream<DynamicTest> everySectionWorksAsWritten() throws IOException {
    assertThat(DocumentationFiles.ROOT.resolve("cli/target/quorate/lib"))
        .as("the distribution must be built first; run mvn package")
        .isNotEmptyDirectory();
    try (Shell shell = clonedRepository()) {
      shell.createClassArchive();
    }
    SourceCheckout checkout = new SourceCheckout(scratch);
    Set<String> alreadyRun = ConcurrentHashMap.newKeySet();
    Map<String, List<String>> sections =
        commands()
            .filter(command -> NOT_RUN.keySet().stream().noneMatch(command.text()::startsWith))
            .filter(command -> SELECTED.matcher(command.section()).find())
            .collect(
                groupingBy(
                    DocumentedCommand::section,
                    LinkedHashMap::new,
                    mapping(DocumentedCommand::text, toList())));
    assertThat(sections).isNotEmpty();
    return sections.entrySet().stream()
        .map(section ->
            dynamicTest(
                section.getKey(),
                () -> {
                  boolean archive = section.getKey().startsWith(DocumentationFiles.ARCHIVE_README);
                  Shell shell = archive ? unpackedArchive() : clonedRepository();
                  // Run the command again for the release archive, because its launcher differs
                  // from the one in a cloned repository.
                  Set<String> run = archive ? ConcurrentHashMap.newKeySet() : alreadyRun;
                  try (DocumentSectionRunner walkthrough =
                      new DocumentSectionRunner(shell, checkout, run)) {
                    walkthrough.runAll(section.getValue());
                  } catch (AssertionError e) {
                    throw new AssertionError(section.getKey() + ": " + e.getMessage(), e);
                  }
                }));
  }

  @Test
  void everyExemptionIsStillNeeded() {
    assertThat(NOT_RUN.keySet())
        .allMatch(prefix -> commands().anyMatch(command -> command.text().startsWith(prefix)));
  }

  /**
   * Deletes symbolic links, because JUnit logs a warning for each link that points outside the
   * temporary directory.
   */
  @AfterAll
  static void deleteLinks() throws IOException {
    try (Stream<Path> files = Files.walk(scratch)) {
      for (Path link : files.filter(Files::isSymbolicLink).toList()) {
        Files.delete(link);
      }
    }
  }

  private static Stream<DocumentedCommand> commands() {
    return DocumentationFiles.forUsers().stream().map(DocumentedCommand::in).flatMap(List::stream);
  }

  /**
   * Returns a shell in a new directory that contains the launcher and the samples, like a cloned
   * repository.
   */
  private static Shell clonedRepository() throws IOException {
    Shell shell = new Shell(Files.createTempDirectory(scratch, "clone-"));
    Files.createSymbolicLink(
        shell.directory().resolve("quorate"), DocumentationFiles.ROOT.resolve("quorate"));
    Path samples = Files.createDirectory(shell.directory().resolve("samples"));
    for (Path sample : list(DocumentationFiles.ROOT.resolve("samples"))) {
      if (!sample.endsWith("conf")) {
        Files.createSymbolicLink(samples.resolve(sample.getFileName()), sample);
      }
    }
    for (Path config : list(DocumentationFiles.ROOT.resolve("samples/conf"))) {
      for (Path file : Files.isDirectory(config) ? list(config) : List.of(config)) {
        shell.write(DocumentationFiles.ROOT.relativize(file).toString(), Files.readString(file));
      }
    }
    return shell;
  }

  private static Shell unpackedArchive() throws IOException {
    Shell shell = new Shell(Files.createTempDirectory(scratch, "archive-"));
    shell.run(
        "tar --strip-components=1 -xzf '"
            + DocumentationFiles.ROOT
            + "'/cli/target/quorate-*.tar.gz");
    shell.write(
        "conf/quorate.conf", Files.readString(shell.directory().resolve("conf/quorate.conf")));
    return shell;
  }

  private static List<Path> list(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.toList();
    }
  }
}
