// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.it.docs.DocumentationFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Enforces the promise that the backend guide makes for the types in its table. */
final class BackendSpiTest {
  private static final Pattern ROW =
      Pattern.compile("(?m)^\\| `(io\\.quorate\\.[a-z.]+)` \\| (.+) \\|$");
  private static final Pattern TYPE = Pattern.compile("io\\.quorate\\.[a-z0-9.]+(?:[A-Z]\\w*|\\*)");

  private static List<String> promisedTypes() {
    return ROW.matcher(DocumentationFiles.read("docs/learning/write-a-backend.md"))
        .results()
        .flatMap(row ->
            Stream.of(row.group(2).replace("`", "").split(", "))
                .map(type -> row.group(1) + "." + type))
        .toList();
  }

  @Test
  void everyPromisedTypeIsComparedWithTheLatestRelease() {
    String documented =
        DocumentationFiles.read("testing/integration/src/test/documented-types.txt");
    assertThat(promisedTypes()).isNotEmpty().isSubsetOf(documented.lines().toList());
  }

  @Test
  void theTeachingBackendsUseExactlyThePromisedTypesAndTheApi() throws IOException {
    Set<String> used = new TreeSet<>();
    for (String sources : List.of("samples/teaching-raft/src", "samples/teaching/src")) {
      try (Stream<Path> files = Files.walk(DocumentationFiles.ROOT.resolve(sources))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          TYPE.matcher(Files.readString(file)).results().forEach(type -> used.add(type.group()));
        }
      }
    }
    used.removeIf(type -> type.startsWith("io.quorate.api."));
    assertThat(used).containsExactlyInAnyOrderElementsOf(promisedTypes());
  }
}
