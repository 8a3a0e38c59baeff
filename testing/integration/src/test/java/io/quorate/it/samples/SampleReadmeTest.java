// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.samples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the files and scripts mentioned in the sample READMEs exist. */
class SampleReadmeTest {
  private static final Path ROOT = Path.of(System.getProperty("quorate.root"));
  private static final Pattern LINK = Pattern.compile("\\]\\((?!https?:)([^)#\\s]+)");
  private static final Pattern SCRIPT = Pattern.compile("(?m)^samples/\\S+");

  @Test
  void everyLinkedFileAndEveryCommandExists() throws IOException {
    List<Path> documents;
    try (Stream<Path> files = Files.walk(ROOT.resolve("samples"), 2)) {
      documents = files.filter(file -> file.endsWith("README.md")).toList();
    }
    assertThat(documents).hasSizeGreaterThan(3);
    List<Path> named = new ArrayList<>();
    for (Path document : documents) {
      String text = Files.readString(document);
      Matcher link = LINK.matcher(text);
      while (link.find()) {
        named.add(document.resolveSibling(link.group(1)));
      }
      Matcher script = SCRIPT.matcher(text);
      while (script.find()) {
        named.add(ROOT.resolve(script.group()));
      }
    }
    assertThat(named).hasSizeGreaterThan(10).allSatisfy(file -> assertThat(file).exists());
  }
}
