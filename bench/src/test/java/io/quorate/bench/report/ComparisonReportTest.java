// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import static io.quorate.bench.StoredValues.round;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.quorate.bench.compare.DiskProfile;
import io.quorate.bench.compare.HistoryValidationResult;
import io.quorate.bench.compare.RunResult;
import io.quorate.bench.faults.FaultMatrix;
import io.quorate.bench.faults.FaultScenario;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the JSON, HTML and terminal outputs agree, and that each shows failures. */
final class ComparisonReportTest {
  private static final Pattern CELL =
      Pattern.compile(
          "<td class=\"\\w+\" data-point=\"([^\"]*)\" data-contender=\"(\\w+)\""
              + " data-figure=\"(\\w+)\">([^<]*)(?:<span class=\"range\">([^<]*)</span>)?");

  @TempDir private Path directory;

  private final SampleRuns samples = new SampleRuns();

  /** Reports one round of three contenders. */
  private ComparisonReport report(long raftPerSecond, @Nullable Path baseline) {
    samples.runs.clear();
    samples.add("raft", raftPerSecond).add("vsr", 30_000).add("s3", 9_000);
    return ComparisonReport.of(
        samples.results(), baseline == null ? null : SavedResults.read(baseline));
  }

  private ComparisonReport report() {
    return report(33_000, null);
  }

  private ComparisonReport report(HistoryValidationResult raft) {
    samples.raftVerdict = raft;
    return report();
  }

  private static SampleRuns swept() {
    SampleRuns swept = new SampleRuns();
    swept.sweep = "clients=1,64";
    swept.options.repeat = 2;
    for (int clients : List.of(1, 64)) {
      swept.options.clients = clients;
      swept.options.point = "" + clients;
      swept.options.backends.forEach(name -> swept.add(name, 20_000 + clients, 20_700 + clients));
    }
    return swept;
  }

  @Test
  void jsonMatchesSchema() throws IOException {
    Schema schema;
    try (InputStream in = ResultsJson.class.getResourceAsStream("results.schema.json")) {
      schema = SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12).getSchema(in);
    }
    SampleRuns steady = new SampleRuns();
    steady.fault = RunResult.NO_FAULT;
    steady.timeline = SampleRuns.timeline(10, null, 1_000, 1_500, 2_000, 2_500);
    for (ComparisonReport report :
        List.of(
            report(),
            report(SampleRuns.WRONG),
            steady.add("raft", 30_000).report(),
            swept().report())) {
      assertThat(schema.validate(ResultsJson.MAPPER.readTree(report.json()))).isEmpty();
    }
  }

  @Test
  void htmlMatchesJson() throws IOException {
    assertHtmlMatchesJson(report(), 3 * 14);
    assertHtmlMatchesJson(swept().report(), 2 * 3 * 14);
  }

  private static void assertHtmlMatchesJson(ComparisonReport report, int cellsMin)
      throws IOException {
    Results data = ResultsJson.MAPPER.readValue(report.json(), Results.class);
    Matcher cell = CELL.matcher(report.page());
    int cells = 0;
    while (cell.find()) {
      cells++;
      ResultRow row = data.row(cell.group(1), cell.group(2));
      assertThat(row).as(cell.group()).isNotNull();
      Metric metric =
          Stream.of(Metric.values()).filter(each -> each.key.equals(cell.group(3))).findAny().get();
      ResultRow.Statistics of = row.figure(metric);
      double mean = of.mean();
      assertThat(Double.parseDouble(cell.group(4).replaceAll("[^0-9.]", "")))
          .as(cell.group())
          .isCloseTo(
              mean, within(Math.max(mean / 20, Objects.requireNonNullElse(of.error(), 0.0))));

      assertThat(new MeanEstimate.Text(cell.group(4), Objects.toString(cell.group(5), "")))
          .isEqualTo(row.format(data, metric));
    }
    assertThat(cells).isGreaterThan(cellsMin);
    assertThat(extractEmbeddedJson(report.page()))
        .isEqualTo(ResultsJson.MAPPER.readTree(report.json()));
  }

  private static JsonNode extractEmbeddedJson(String page) throws IOException {
    String begin = "<script type=\"application/json\" id=\"results\">";
    int from = page.indexOf(begin) + begin.length();
    return ResultsJson.MAPPER.readTree(page.substring(from, page.indexOf("</script>", from)));
  }

  @Test
  void listsEffectiveSettings() throws IOException {
    ComparisonReport report = samples.add("raft", 33_000).add("peer", 9).report();
    JsonNode table = ResultsJson.MAPPER.readTree(report.json()).get("table");
    assertThat(table.get(0).get("everySetting").get("quorate.raft.heartbeat-interval").textValue())
        .isEqualTo("50 ms <each>");
    assertThat(table.get(1).has("everySetting")).isFalse();
    assertThat(report.page())
        .contains("<summary>raft: 2 settings</summary>")
        .contains("<dt>quorate.raft.heartbeat-interval</dt><dd>50 ms &lt;each&gt;</dd>");
    assertThat(swept().report().page().split("<summary>raft: 2 settings<")).hasSize(2);
  }

  @Test
  void htmlIsSelfContained() {
    String page = report().page();

    assertThat(page).contains("Chart.js v").contains("The MIT License");
    assertThat(page).doesNotContain("{{").doesNotContain("sourceMappingURL");
    assertThat(page).doesNotContainPattern("<link[^>]*href=\"(?!data:)");
    assertThat(page).doesNotContainPattern("<(script|img|iframe)[^>]* src=");
    assertThat(page).doesNotContainPattern("@import|url\\(");
  }

  @Test
  void reportsSuccess() {
    ComparisonReport report = report();

    assertThat(report.exitCode()).isZero();
    assertThat(report.problems()).isEmpty();
    assertThat(report.page())
        .contains("other processes used up to 12.5% of the CPU")
        .contains("class=\"passed\"")
        .doesNotContain("class=\"banner\"");
    assertThat(report.table())
        .containsPattern("commands/s +33,000 +30,000 +9,000\n")
        .containsPattern("history: linearizable +yes +yes +yes\n");
  }

  @Test
  void reportsNonLinearizableHistory() {
    ComparisonReport report = report(SampleRuns.WRONG);

    assertThat(report.exitCode()).isEqualTo(1);
    assertThat(report.problems()).containsExactly("raft: key 7: not linearizable at <it>");
    assertThat(report.table()).containsPattern("history: linearizable +NO +yes +yes\n");
    assertThat(report.page())
        .contains("class=\"banner\"")
        .contains("raft failed the history check")
        .contains("<td class=\"bad\">NO</td>")
        .doesNotContain("<it>");
    assertThat(report.json()).contains("\"good\" : false");
  }

  @Test
  void reportsLostWrites() {
    ComparisonReport report = report(SampleRuns.LOSSY);

    assertThat(report.exitCode()).isEqualTo(1);
    assertThat(report.problems()).containsExactly("raft: 2 acknowledged writes are lost");
    assertThat(report.table()).containsPattern("acknowledged writes lost +2 +0 +0\n");
    assertThat(report.page())
        .contains("class=\"banner\"")
        .contains("2 acknowledged writes lost")
        .contains("<td class=\"bad\">2</td>");
  }

  @Test
  void reportsRegression() throws IOException {
    Path old = writeBaseline(report());

    ComparisonReport report = report(26_400, old);

    assertThat(report.exitCode()).isEqualTo(1);
    assertThat(report.problems())
        .containsExactly(
            "raft is worse than on 2026-11-21T20:00:00Z: commands/s 26,000, was 33,000 (-20%,"
                + " beyond noise).",
            "raft is worse than on 2026-11-21T20:00:00Z: commands/s before the fault 29,000, was"
                + " 36,000 (-20%, beyond noise).");
    assertThat(report.table())
        .containsPattern("raft: commands/s .*33,000 +26,000 +-20% +WORSE")
        .endsWith("1 of 3 contenders regressed: raft.\n");
    assertThat(report.page())
        .contains("class=\"banner\"")
        .contains("<p>1 of 3 contenders regressed: raft.</p>")
        .contains("<td class=\"bad\">WORSE</td>")
        .contains("id=\"against\"");
  }

  @Test
  void smallChangeIsNoise() throws IOException {
    Path old = writeBaseline(report());

    ComparisonReport report = report(31_000, old);

    assertThat(report.exitCode()).isZero();
    assertThat(report.table())
        .containsPattern("raft: commands/s .*33,000 +31,000 +-6% +within noise")
        .containsPattern("vsr: commands/s .*30,000 +30,000 +±0% +within noise");
  }

  @Test
  void improvementDoesNotFail() throws IOException {
    Path old = writeBaseline(report());

    ComparisonReport report = report(66_000, old);

    assertThat(report.exitCode()).isZero();
    assertThat(report.table())
        .containsPattern("raft: commands/s .* \\+100% +better")
        .endsWith("No contender regressed.\n");
  }

  @Test
  void toleratesNoisyP99OfSingleRun() throws IOException {
    ComparisonReport report = report(33_000, writeScaledBaseline(1 / 1.44, "p99Millis"));

    assertThat(report.exitCode()).isZero();
    assertThat(report.table()).doesNotContain(": latency p99 ").doesNotContain(" WORSE\n");
  }

  @Test
  void latencyRegressionFails() throws IOException {
    for (String key : List.of("p50Millis", "p99Millis", "gapMillis")) {
      ComparisonReport report = report(33_000, writeScaledBaseline(0.4, key));

      assertThat(report.exitCode()).as(key).isEqualTo(1);
      assertThat(report.problems()).as(key).hasSize(3).allMatch(each -> each.contains("is worse"));
      assertThat(report.table()).contains(" WORSE\n").contains("causes exit status 1");
    }
  }

  @Test
  void informationalMetricsNeverFail() throws IOException {
    List<String> keys =
        Stream.of(Metric.values())
            .filter(metric -> !metric.gatesRegression)
            .map(metric -> metric.key)
            .toList();

    ComparisonReport report = report(33_000, writeScaledBaseline(0.1, keys.toArray(String[]::new)));

    assertThat(report.exitCode()).isZero();
    assertThat(report.page()).doesNotContain("<td class=\"bad\">WORSE</td>");
    assertThat(report.table())
        .doesNotContain(" WORSE\n")
        .containsPattern("raft: latency p99.9 .* higher \\(informational\\)\n");
  }

  /** Writes a baseline in which the given metrics are multiplied by a factor. */
  private Path writeScaledBaseline(double factor, String... keys) throws IOException {
    JsonNode old = ResultsJson.MAPPER.readTree(report().json());
    for (JsonNode row : old.get("table")) {
      for (String key : keys) {
        if (row.get("figures").get(key) instanceof ObjectNode metric) {
          for (String which : List.of("median", "min", "max")) {
            metric.put(which, round(metric.get(which).doubleValue() * factor));
          }
        }
      }
    }
    return Files.writeString(directory.resolve("before.json"), old.toString());
  }

  @Test
  void overlappingRangesAreNoise() throws IOException {
    Path old = writeBaseline(swept().report());

    assertThat(ComparisonReport.of(swept().results(), SavedResults.read(old)).exitCode()).isZero();
  }

  @Test
  void rejectsBaselineWithOtherOptions() throws IOException {
    Path old = writeBaseline(report());

    samples.options.repeat = 3;
    check(samples, old);
    samples.options.clients = 16;
    assertThatThrownBy(() -> check(samples, old))
        .hasMessageContaining("different options (clients changed from 64 to 16)");
    assertThatThrownBy(() -> check(swept(), old))
        .hasMessageContaining("sweep changed from not set");
  }

  @Test
  void rejectsInvalidBaseline() throws IOException {
    Path old = Files.writeString(directory.resolve("old.json"), "{\"format\": 1, \"runs\": []}");
    Path none = Files.writeString(directory.resolve("none.json"), "half a {");

    assertThatThrownBy(() -> check(samples, old))
        .hasMessageContaining("expected format 2, but found format 1");
    assertThatThrownBy(() -> check(samples, none)).hasMessageContaining("is not valid JSON");
    assertThatThrownBy(() -> check(samples, directory.resolve("absent")))
        .hasMessageContaining("does not exist");
  }

  @Test
  void sweepHasRowsForEachPoint() {
    ComparisonReport report = swept().report();

    assertThat(report.table())
        .containsPattern("callers +raft +vsr +s3\n")
        .containsPattern("\n1: commands/s before the fault +22,400 \\(22,000 to 22,800\\) ")
        .containsPattern("\n1: latency p50 .* ms")
        .containsPattern("\n64: commands/s before the fault +22,500 ");
    assertThat(report.page()).contains("data-plot=\"load-latency\"", "data-plot=\"load-cost\"");
  }

  private Path writeBaseline(ComparisonReport report) throws IOException {
    return Files.writeString(directory.resolve("before.json"), report.json());
  }

  private static void check(SampleRuns planned, Path baseline) {
    ComparisonReport.check(planned.sweep(), SavedResults.read(baseline));
  }

  @Test
  void summaryHasTenRowsAndDescribesTheSetup() {
    ComparisonReport report = report();
    assertThat(report.summary().lines()).hasSize(2 + 10 + 1);
    assertThat(report.summary()).contains("latency p99 before the fault");
    assertThat(report.text(false))
        .contains(
            "Disk: /data (ext4 on /dev/sda), fsync p50 0.25 ms, p99 0.9 ms.",
            "a sample (180,000 of 720,000 calls)",
            "Warning: High background load",
            "Warning: The object store had no latency")
        .doesNotContain("loopback", "in memory");
    assertThat(report.page())
        .containsSubsequence(
            "<h2>Recommendation</h2>",
            "id=\"summary\"",
            "a sample (",
            "data-plot=\"timeline\"",
            "id=\"findings\"");
    assertThat(new SampleRuns().add("raft", 6_000).report().advice())
        .contains("checked 60,000 calls");
  }

  @Test
  void contenderWithoutResponsesDoesNotWin() {
    samples.options.repeat = 2;
    ComparisonReport report = samples.add("s3", 0, 0).add("raft", 30_000, 30_000).report();

    assertThat(report.text(true))
        .contains("s3: no call completed in a round", "For throughput, choose raft.")
        .doesNotContain("For low latency", "For fast failover");
    assertThat(report.exitCode()).isZero();
  }

  @Test
  void warnsAboutTmpfs() {
    samples.disk = new DiskProfile("/tmp", "tmpfs", "tmpfs", true, 1, 1);
    ComparisonReport report = report();

    assertThat(List.of(report.text(true), report.page()))
        .allSatisfy(text ->
            assertThat(text).contains("in memory (tmpfs)").doesNotContain("fsync on a majority"));
  }

  @Test
  void savedResultsRenderIdentically() throws IOException {
    ComparisonReport original = swept().report();
    assertThat(
            ComparisonReport.of(SavedResults.read(writeBaseline(original)).results(), null)
                .text(true))
        .isEqualTo(original.text(true));
  }

  @Test
  void changeUnderDifferentOptionsIsNotARegression() throws IOException {
    Path old = writeBaseline(report());
    samples.options.clients = 16;
    ComparisonReport report = report(9_000, old);

    assertThat(report.exitCode()).isZero();
    assertThat(report.summary()).contains("clients changed from 64 to 16", "lower (informational)");
  }

  @Test
  void rejectsResultsOfOlderReleases() throws IOException {
    String json = report().json();
    Path file =
        Files.writeString(directory.resolve("old.json"), json.replace("compilerPercent", "other"));

    assertThatThrownBy(() -> SavedResults.read(file))
        .hasMessageContaining("is from a release before b337d15d9");
  }

  @Test
  void readsByteOrderMarks() throws IOException {
    ComparisonReport original = report();
    for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
      Path file =
          Files.writeString(directory.resolve("bom.json"), "\uFEFF" + original.json(), charset);

      assertThat(ComparisonReport.of(SavedResults.read(file).results(), null)).isEqualTo(original);
    }
  }

  @Test
  void namesTheFieldThatIsQuotedNullOrMissing() throws IOException {
    String json = report().json();
    for (String field : List.of("mean", "lost", "linearizable")) {
      for (String damage : List.of("$1\"$2\"", "$1null", "\"other\" : $2")) {
        String damaged = json.replaceFirst("(\"" + field + "\" : )([\\w.]+)", damage);
        Path file = Files.writeString(directory.resolve("damaged.json"), damaged);

        assertThatThrownBy(() -> SavedResults.read(file))
            .hasMessageContainingAll("/table/0/", field + " is missing or has the wrong type");
      }
    }
  }

  @Test
  void markdownHasTheCommandAndKeepsTextAsText() throws IOException {
    samples.arguments = List.of("compare", "--report", "it's\n# ```");
    String markdown = report(SampleRuns.WRONG).markdown();

    assertThat(markdown)
        .contains(
            "    ./quorate compare --report 'it'\\''s\n    # ```'\n",
            "- raft: key 7: not linearizable at \\<it\\>",
            "| history check | FAILED | passed | passed |",
            "- Workload: 64 caller",
            "- Machine: ",
            "- High background load");
  }

  @Test
  void explainsWhyACustomBackendOnABucketHasNoCost() throws IOException {
    assertThat(samples.add("s3", 9_000).add("teaching-s3", 600).report().page())
        .contains("Each snapshot uploads all stored data", "cost of teaching-s3 is not estimated");
  }

  @Test
  void recommendsFromTheFaultMatrix() throws IOException {
    var faults = List.of(FaultScenario.NONE, FaultScenario.CONSTRAINED_ELECTION);
    samples.matrix = FaultMatrix.compute(List.of("raft", "paxos"), faults, 1, 1);

    assertThat(samples.add("raft", 9_000).add("paxos", 9_000).report().text(false))
        .contains(
            "To avoid the longer pauses in the simulated constrained-election (raft), choose"
                + " paxos.",
            "A measured election takes longer")
        .doesNotContain("\nnone ");
    assertThat(samples.report().page())
        .contains(
            "<span class=\"pause\">500 ms or more", "<span class=\"outage\">5,000 ms or more");
  }

  @Test
  void rateThatWasNotReachedHasNoPrice() {
    ComparisonReport report = samples.add("raft", 30_000).add("s3", 500).report();

    assertThat(report.summary()).containsPattern("month at 1,000/s +\\$212 +not reached\n");
    assertThat(report.page()).contains(">30,000/s</th>").doesNotContain(">100,000/s</th>");
  }

  @Test
  void contenderThatKeepsUpHasThePriceOfTheOfferedRate() {
    samples.options.ratePerSecond = 1_000;

    assertThat(samples.add("raft", 999).report().summary())
        .containsPattern("month at 1,000/s +\\$212\n");
  }

  @Test
  void readsDoNotCountAsAPricedRate() {
    samples.options.readPercent = 100;

    assertThat(samples.add("raft", 30_000).report().page())
        .doesNotContain("data-plot=\"months\"", "<th scope=\"row\">dollars / month at 1,000/s");
  }

  @Test
  void conclusionsOfASavedFileAreDerivedAgain() throws IOException {
    ComparisonReport original = swept().report();
    ObjectNode json = (ObjectNode) ResultsJson.MAPPER.readTree(original.json());
    json.withObject("/findings/0").putArray("contenders").add("another rule's winner");
    json.withArray("/costs/perMonth/0/dollars").add(1_000).add(2_000);
    Path file = Files.writeString(directory.resolve("old.json"), json.toString());

    assertThat(ComparisonReport.of(SavedResults.read(file).results(), null)).isEqualTo(original);
  }
}
