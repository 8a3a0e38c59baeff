// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that the README's code is an excerpt of the program that other tests compile and run. */
final class ReadmeTest {
  @Test
  void exampleIsExcerptOfGettingStartedProgram() {
    assertThat(codeLines(DocumentationFiles.GETTING_STARTED))
        .containsSubsequence(codeLines("README.md"));
  }

  private static List<String> codeLines(String page) {
    return DocumentationFiles.codeBlock(page, "class Accounts")
        .lines()
        .map(line -> line.replaceFirst("//.*", "").strip())
        .filter(line -> !line.isEmpty())
        .toList();
  }
}
