// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.docs;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The documentation files that contain commands. All paths are relative to the repository root. */
public final class DocumentationFiles {
  /** The root of the repository. */
  public static final Path ROOT = Path.of(System.getProperty("quorate.root"));

  /** The README inside the release archive. */
  static final String ARCHIVE_README = "cli/src/dist/README.md";

  /** The page with the complete example program. */
  static final String GETTING_STARTED = "docs/using/getting-started.md";

  private DocumentationFiles() {}

  /**
   * Returns the user-facing Markdown pages and the sample configuration files, whose comments
   * contain commands.
   */
  public static List<String> forUsers() {
    List<String> names = new ArrayList<>(List.of("README.md", ARCHIVE_README));
    names.addAll(find("docs", Integer.MAX_VALUE, ".md"));
    names.addAll(find("samples", 2, ".md"));
    names.addAll(find("samples/conf", 1, ".conf"));
    return names;
  }

  /** Returns the files from {@link #forUsers} and the other pages in the repository root. */
  public static List<String> all() {
    return Stream.concat(forUsers().stream(), find("", 1, ".md").stream()).distinct().toList();
  }

  /** Returns the text of a file. */
  public static String read(String name) {
    try {
      return Files.readString(ROOT.resolve(name));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the content of the first fenced code block of a page that contains the given text. */
  public static String codeBlock(String page, String containing) {
    return Pattern.compile("(?ms)^```\\w*\n(.*?)^```$")
        .matcher(read(page))
        .results()
        .map(block -> block.group(1))
        .filter(block -> block.contains(containing))
        .findFirst()
        .orElseThrow(() -> new AssertionError(page + " has no code block with " + containing));
  }

  private static List<String> find(String directory, int depth, String suffix) {
    try (Stream<Path> files = Files.walk(ROOT.resolve(directory), depth)) {
      return files
          .map(file -> ROOT.relativize(file).toString())
          .filter(name -> name.endsWith(suffix))
          .sorted()
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
