// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;

/** Checks this module's dependencies, which the distribution puts on the server's class path. */
final class BundledLibrariesTest {
  /** A copy inside another jar misses the security fixes of the version that we manage. */
  @Test
  void noJarEmbedsJacksonDataBinding() throws IOException {
    List<String> copies = new ArrayList<>();
    for (String path : System.getProperty("java.class.path").split(File.pathSeparator)) {
      if (path.endsWith(".jar")) {
        try (ZipFile jar = new ZipFile(path)) {
          if (jar.stream().anyMatch(entry -> entry.getName().endsWith("/ObjectMapper.class"))) {
            copies.add(new File(path).getName());
          }
        }
      }
    }
    assertThat(copies).singleElement().asString().startsWith("jackson-databind-");
  }
}
