// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Draws the report's charts in Chromium. */
@Tag("slow")
final class ReportChartsTest {
  /** Replaces the page with a line for each axis, which has its title and its number of labels. */
  private static final String LIST_AXES =
      """
      <script>
      document.documentElement.textContent = Object.values(Chart.instances)
        .flatMap((chart) => Object.values(chart.scales))
        .map((axis) => `\\n${axis.options.title.text}: ${axis.ticks.filter((t) => t.label).length}\\n`)
        .join("");
      </script>
      """;

  @TempDir private Path directory;

  @Test
  void axesHaveLabelsIfPricesAreClose() throws Exception {
    assertEveryAxisHasTwoLabels(new SampleRuns().add("raft", 1_100).add("vsr", 1_200));
  }

  @Test
  void axesHaveLabelsIfPricesAreFarApart() throws Exception {
    assertEveryAxisHasTwoLabels(new SampleRuns().add("raft", 900_000).add("s3", 200));
  }

  private void assertEveryAxisHasTwoLabels(SampleRuns runs) throws Exception {
    assertThat(draw(runs.report()))
        .anyMatch(axis -> axis.startsWith("dollars per month: "))
        .noneMatch(axis -> axis.matches(".*: [01]"));
  }

  private List<String> draw(ComparisonReport report) throws IOException, InterruptedException {
    Path page = Files.writeString(directory.resolve("report.html"), report.page() + LIST_AXES);
    Path axes = directory.resolve("axes");
    Process chromium =
        new ProcessBuilder(
                System.getProperty("chromium", "chromium"),
                "--headless",
                "--no-sandbox",
                "--disable-background-networking",
                "--disable-component-update",
                "--dump-dom",
                page.toUri().toString())
            .redirectOutput(axes.toFile())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    assertThat(chromium.waitFor()).isZero();
    return Files.readAllLines(axes);
  }
}
