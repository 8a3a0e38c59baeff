// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.layout;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.GroupId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

final class DocumentedLifecycleRuleTest {
  @Test
  void matchesOnlyTheSampleGroup() throws IOException {
    String page =
        Files.readString(Path.of(System.getProperty("quorate.root"), "docs/operating/s3.md"));
    String prefix = new ObjectKeys("prod", GroupId.of("orders")).prefix();

    assertThat(page).containsOnlyOnce("\"Prefix\"").contains("\"Prefix\": \"" + prefix + '"');
  }
}
