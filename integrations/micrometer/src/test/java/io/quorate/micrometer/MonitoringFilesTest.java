// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.micrometer;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the Prometheus and Grafana files in {@code samples/monitoring}. */
final class MonitoringFilesTest {
  private static final Path ROOT = Path.of(System.getProperty("quorate.root"));

  private static Set<String> metrics(String file) throws IOException {
    return Pattern.compile("\\bquorate_\\w+")
        .matcher(Files.readString(ROOT.resolve(file)))
        .results()
        .map(MatchResult::group)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  @ParameterizedTest
  @ValueSource(strings = {"alerts.yml", "grafana-dashboard.json"})
  void usesOnlyDocumentedMetrics(String file) throws IOException {
    assertThat(metrics("samples/monitoring/" + file))
        .isNotEmpty()
        .isSubsetOf(metrics("docs/operating/metrics.md"));
  }
}
