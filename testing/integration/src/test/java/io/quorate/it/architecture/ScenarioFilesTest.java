// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.architecture;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.mutant.SourceTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Finds the mistakes in text scenarios with which they would still pass. */
final class ScenarioFilesTest {
  private final String product = read(SourceTree.javaFiles("src/main/java"));

  @Test
  void aSuiteListsEveryFile() throws IOException {
    String suites = product + read(SourceTree.javaFiles("src/test/java"));
    assertThat(files())
        .map(file -> file.getParent().getFileName() + "/" + file.getFileName())
        .allMatch(name -> suites.contains('"' + name.replace(".txt", "\"")));
  }

  @Test
  void countedEventsExist() throws IOException {
    assertThat(find("count\\((?:note\\.|s3\\.)?([^)]+)\\)"))
        .isNotEmpty()
        .allMatch(event -> product.contains('"' + event + '"'));
  }

  @Test
  void blockedMessagesExist() throws IOException {
    assertThat(find("(?m)^ +(?:un)?block \\S+ \\S+ ([\\w ]*\\w)"))
        .flatMap(kinds -> List.of(kinds.split(" ")))
        .isNotEmpty()
        .allMatch(kind -> product.contains("record " + kind + "("));
  }

  private static List<String> find(String pattern) throws IOException {
    return Pattern.compile(pattern).matcher(read(files())).results().map(m -> m.group(1)).toList();
  }

  private static List<Path> files() throws IOException {
    List<Path> found = new ArrayList<>();
    for (Path module : SourceTree.modules()) {
      for (String sources : List.of("src/main", "src/test")) {
        Path directory = module.resolve(sources).resolve("resources/scenarios");
        if (Files.isDirectory(directory)) {
          try (Stream<Path> files = Files.find(directory, 2, (_, file) -> file.isRegularFile())) {
            files.forEach(found::add);
          }
        }
      }
    }
    return found;
  }

  private static String read(List<Path> files) {
    return files.stream()
        .map(file -> {
          try {
            return Files.readString(file);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        })
        .collect(joining("\n"));
  }
}
