// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.node.QuorateConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class SampleConfigurationsTest {
  private static final Path DIRECTORY = Path.of("conf");

  @TempDir private Path temporary;

  static List<Path> filesWithoutTls() throws IOException {
    try (Stream<Path> files = Files.walk(DIRECTORY)) {
      return files
          .filter(Files::isRegularFile)
          .filter(file -> !file.endsWith("raft-3-tls.conf"))
          .toList();
    }
  }

  /** The name of a file gives the number of members, if there are several. */
  @ParameterizedTest
  @MethodSource("filesWithoutTls")
  void everyNodeOfEachSampleCanBeConfigured(Path file) {
    String size = file.toString().replaceAll(".*-|\\D", "");
    int members = size.isEmpty() ? 1 : Integer.parseInt(size);
    List<String> agreements = new ArrayList<>();
    for (int i = 1; i <= members; i++) {
      QuorateConfig config = QuorateConfig.load(file, NodeId.of("n" + i));
      assertThat(config.members()).hasSize(members);
      agreements.add(config.agreement());
    }

    assertThat(agreements).containsOnly(agreements.get(0));
  }

  @Test
  void explicitDefaultsMatchBuiltInDefaults() {
    NodeId n1 = NodeId.of("n1");
    String five = QuorateConfig.load(DIRECTORY.resolve("raft-5.conf"), n1).effective();
    String one = QuorateConfig.load(DIRECTORY.resolve("raft-1.conf"), n1).effective();

    assertThat(settings(five)).isEqualTo(settings(one));
  }

  private static List<String> settings(String effective) {
    return effective
        .lines()
        .filter(line -> !line.contains("members.") && !line.contains("group ="))
        .toList();
  }

  @Test
  void theSampleWithTlsNeedsOnlyItsFiles() throws IOException {
    Path pem = Files.writeString(temporary.resolve("any.pem"), "x");

    QuorateConfig config =
        QuorateConfig.load(
            DIRECTORY.resolve("raft-3-tls.conf"),
            NodeId.of("n1"),
            Map.of(
                "tls.certificate", pem.toString(),
                "tls.key", pem.toString(),
                "tls.authority", pem.toString()));

    assertThat(config.tls()).isPresent();
  }
}
