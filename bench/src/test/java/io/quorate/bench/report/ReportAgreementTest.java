// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.quorate.bench.compare.BurstResult;
import io.quorate.bench.compare.CompareOptions;
import io.quorate.bench.compare.RunResult;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Renders random comparisons, sweeps and overload runs, and checks that the advice, the tables and
 * the charts of each page agree. It reads the page's text, as a user does. To try more seeds, pass
 * {@code -Dquorate.report.seeds=N}.
 */
final class ReportAgreementTest {
  private static final List<String> NAMES = List.of("raft", "vsr", "paxos", "s3");
  private static final List<Integer> ROUNDS = List.of(1, 2, 3, 6, 6, 9);

  private SplittableRandom random;
  private Results results;
  private String page;

  /** A metric's cell in a table. */
  private record Cell(boolean starred, String contender, String mean, String spread) {}

  /** A cell of a chart's table. The script draws {@code x} and {@code y}. */
  private record Point(double x, double y, String text) {}

  static IntStream seeds() {
    return IntStream.range(0, Integer.getInteger("quorate.report.seeds", 12));
  }

  static IntStream fewerSeeds() {
    return seeds().filter(seed -> seed % 3 == 0);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void comparison(int seed) {
    SampleRuns samples = start(seed);
    addRounds(samples);
    render(samples);

    assertAgreement("");
  }

  @ParameterizedTest
  @MethodSource("fewerSeeds")
  void sweep(int seed) {
    SampleRuns samples = start(100 + seed);
    samples.sweep = "clients=1,64";
    for (int clients : List.of(1, 64)) {
      samples.options.clients = clients;
      samples.options.point = Integer.toString(clients);
      addRounds(samples);
    }
    render(samples);

    assertAgreement(find("Summary at callers (\\d+)", page).getFirst().group(1));
    for (String contender : samples.options.backends) {
      assertThat(points("load-latency", 0, contender))
          .extracting(Point::text)
          .containsExactlyElementsOf(
              results.points().stream()
                  .map(point ->
                      cell(point, Metric.P99, contender).mean
                          + " at "
                          + cell(point, Metric.PER_SECOND, contender).mean
                          + "/s")
                  .toList());
      assertThat(points("load-cost", 0, contender)).hasSize(2);
    }
  }

  @ParameterizedTest
  @MethodSource("fewerSeeds")
  void overload(int seed) {
    SampleRuns samples = start(200 + seed);
    samples.options.repeat = 1;
    samples.options.fault = CompareOptions.Fault.NONE;
    samples.fault = RunResult.NO_FAULT;
    for (String contender : samples.options.backends) {
      samples.bursts = List.of(burst(2), burst(4), burst(10));
      samples.add(contender, random.nextLong(500, 5_000));
    }
    render(samples);

    assertAgreement("");
    for (String contender : samples.options.backends) {
      List<String> successes = new ArrayList<>();
      List<String> latencies = new ArrayList<>();
      for (MatchResult row :
          find("<tr><th scope=\"row\">" + contender + " [\\d,]+/s</th>(.*)", page)) {
        List<String> cells =
            find(">([^<]+)</td>", row.group(1)).stream().map(each -> each.group(1)).toList();
        successes.add(cells.get(2) + "× at " + cells.get(1) + "×");
        if (!cells.get(6).equals("-")) {
          latencies.add(cells.get(6) + " ms at " + cells.get(1) + "×");
        }
      }
      assertThat(points("offered-successes", 0, contender).stream().map(Point::text).toList())
          .hasSize(3)
          .isEqualTo(successes);
      assertThat(points("offered-latency", 0, contender).stream().map(Point::text).toList())
          .isEqualTo(latencies);
    }
  }

  private SampleRuns start(int seed) {
    random = new SplittableRandom(seed);
    SampleRuns samples = new SampleRuns();
    samples.options.backends = NAMES.subList(random.nextInt(3), NAMES.size());
    samples.options.repeat = ROUNDS.get(random.nextInt(ROUNDS.size()));
    return samples;
  }

  /** Gives the contenders similar means but unequal noise, which is what misleads a t-test. */
  private void addRounds(SampleRuns samples) {
    double base = random.nextBoolean() ? 700 : 20_000;
    for (String contender : samples.options.backends) {
      double perSecond = base * (1 + random.nextInt(3));
      double gapNanos = 30e6 * (1 + random.nextInt(3));
      double noise = random.nextBoolean() ? 0.03 : 0.6;
      for (int round = 0; round < samples.options.repeat; round++) {
        samples.gapNanos = vary(gapNanos, noise);
        samples.timeline =
            SampleRuns.timeline(1, 150.0, random.longs(random.nextInt(2, 14), 0, 9_000).toArray());
        samples.add(contender, vary(perSecond, noise));
      }
    }
  }

  private long vary(double value, double noise) {
    return Math.round(value * Math.exp(noise * random.nextGaussian()));
  }

  private BurstResult burst(int target) {
    double offered = random.nextInt(70, 100) * target / 100.0;
    if (random.nextInt(5) == 0) {
      return new BurstResult(target, offered, 0, 9_000, 5, null, null, null);
    }
    double p99 = random.nextInt(20, 5_000);
    return new BurstResult(target, offered, random.nextInt(1, 110) / 100.0, 900, 0, 10.0, p99, 1.0);
  }

  private void render(SampleRuns samples) {
    results = samples.results();
    String whole = HtmlReport.render(results, null);
    page = whole.substring(whole.indexOf("<main"), whole.indexOf("</main>"));
  }

  private void assertAgreement(String advisedPoint) {
    assertAdvice(advisedPoint, "throughput", Metric.PER_SECOND);
    assertAdvice(advisedPoint, "low latency", Metric.P50);
    assertAdvice(advisedPoint, "fast failover", Metric.GAP);
    for (String point : results.points()) {
      for (Metric metric :
          List.of(Metric.PER_SECOND, Metric.P50, Metric.P99, Metric.GAP, Metric.CPU)) {
        assertStarsMarkTheBest(point, metric);
        assertSpreadsAreMeasured(point, metric);
      }
      assertTimeline(point);
    }
    assertChartsDrawTheirText();
    assertPricedRatesWereReached();
  }

  private void assertAdvice(String point, String goal, Metric metric) {
    String advice = find("(?s)<h2>Recommendation</h2>.*?</ul>", page).getFirst().group();
    List<String> chosen =
        find("For [^<]*" + goal + "[^<]*, choose ([^<]*)[.]", advice).stream()
            .flatMap(match -> Arrays.stream(match.group(1).split(", | or ")))
            .toList();

    assertThat(find("<li>", advice)).hasSizeBetween(1, 4);
    assertThat(chosen)
        .as(goal)
        .isEqualTo(
            cells(point, metric).stream()
                .filter(Cell::starred)
                .map(Cell::contender)
                .distinct()
                .toList());
  }

  private void assertStarsMarkTheBest(String point, Metric metric) {
    List<Cell> cells = cells(point, metric);
    int sign = metric.better == Metric.Direction.MORE ? 1 : -1;
    for (Cell winner : cells.stream().filter(Cell::starred).toList()) {
      assertThat(cells)
          .as("%s is starred in %s", winner, metric)
          .allMatch(
              other -> other.starred || sign * number(winner.mean) > sign * number(other.mean));
    }
  }

  private void assertSpreadsAreMeasured(String point, Metric metric) {
    for (Cell cell : cells(point, metric)) {
      var rounds = results.row(point, cell.contender).figure(metric.steady(results));
      assertThat(number(cell.mean)).isCloseTo(rounds.mean(), withinPercentage(5));
      if (cell.spread.startsWith("(")) {
        String[] ends = cell.spread.split(" to ");
        assertThat(number(ends[0])).isCloseTo(rounds.min(), withinPercentage(0.5));
        assertThat(number(ends[1])).isCloseTo(rounds.max(), withinPercentage(0.5));
      } else if (results.options().repeat() == 2) {
        assertThat(cell.spread).isEmpty();
        assertThat(rounds.min()).isCloseTo(rounds.max(), withinPercentage(1));
      }
    }
  }

  private void assertTimeline(String point) {
    for (ResultRow row : results.rowsAt(point)) {
      List<Long> answers = results.runs().get(row.shown()).timeline().answers();
      List<Point> points = points("timeline", results.points().indexOf(point), row.contender());

      assertThat(points.stream().map(Point::y).toList())
          .isEqualTo(answers.stream().map(count -> count * 10.0).toList());
      assertThat(points).allMatch(each -> each.text.contains("/s"));
    }
  }

  private void assertChartsDrawTheirText() {
    assertThat(points(page))
        .isNotEmpty()
        .allSatisfy(each -> assertThat(number(each.text)).isCloseTo(each.y, withinPercentage(5)));
  }

  private void assertPricedRatesWereReached() {
    Metric throughput = Metric.PER_SECOND.steady(results);
    for (String contender : ResultRow.names(results.rowsAt(results.points().getFirst()))) {
      double highest = 0;
      for (String point : results.points()) {
        double rate = results.row(point, contender).mean(throughput);
        highest = Math.max(highest, rate);
        assertThat(
                cells(point, Metric.MONTHLY_COST).stream()
                    .anyMatch(cell -> cell.contender.equals(contender)))
            .isEqualTo(rate >= 1_000);
      }
      assertThat(points("months", 0, contender).getLast().x).isBetween(highest / 3.4, highest);
      for (CostCurves.Crossover each : results.costs().crossovers()) {
        if (each.contender().equals(contender) || each.against().equals(contender)) {
          assertThat(each.atPerSecond().stream().mapToDouble(load -> load).max().orElse(0))
              .isLessThanOrEqualTo(highest);
        }
      }
    }
  }

  private Cell cell(String point, Metric metric, String contender) {
    return cells(point, metric).stream()
        .filter(cell -> cell.contender.equals(contender))
        .findFirst()
        .orElseThrow();
  }

  /** Returns the cells of a metric, which are the same in every table that shows it. */
  private List<Cell> cells(String point, Metric metric) {
    String cell =
        " data-point=\"%s\" data-contender=\"(\\w+)\" data-figure=\"%s\">([^<]*)"
            .formatted(point, metric.steady(results).key);
    List<Cell> cells =
        find("<td class=\"(\\w+)\"" + cell + "(?:<span class=\"range\">)?([^<]*)", page).stream()
            .map(each ->
                new Cell(each.group(1).equals("best"), each.group(2), each.group(3), each.group(4)))
            .distinct()
            .toList();
    assertThat(cells).extracting(Cell::contender).doesNotHaveDuplicates();
    return cells;
  }

  /** Returns a contender's first line in one of the charts that have the given name. */
  private List<Point> points(String plot, int index, String contender) {
    int from = find("<figure data-plot=\"" + plot + "\"", page).get(index).start();
    String figure = page.substring(from, page.indexOf("</figure>", from));
    int column =
        find("data-series=\"(\\w+)\"", figure).stream()
            .map(each -> each.group(1))
            .toList()
            .indexOf(contender);
    return find("<th scope=\"row\">.*", figure).stream()
        .flatMap(row -> points(find("<td.*?</td>", row.group()).get(column).group()).stream())
        .toList();
  }

  private static List<Point> points(String html) {
    return find("<td data-x=\"([^\"]*)\" data-y=\"([^\"]*)\">([^<]*)", html).stream()
        .map(each ->
            new Point(
                Double.parseDouble(each.group(1)),
                Double.parseDouble(each.group(2)),
                each.group(3)))
        .toList();
  }

  private static double number(String text) {
    return Double.parseDouble(find("\\d[\\d,.]*", text).getFirst().group().replace(",", ""));
  }

  private static List<MatchResult> find(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().toList();
  }
}
