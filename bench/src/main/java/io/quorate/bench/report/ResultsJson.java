// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import static io.quorate.bench.report.Metric.round;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.bench.compare.CompareOptions;
import io.quorate.bench.compare.CustomWorkloadSpec;
import io.quorate.bench.compare.DeploymentOptions;
import io.quorate.bench.compare.DiskProfile;
import io.quorate.bench.compare.HistoryValidationResult;
import io.quorate.bench.compare.ParameterSweep;
import io.quorate.bench.compare.ParameterSweepResult;
import io.quorate.bench.compare.RunResult;
import io.quorate.bench.compare.ThroughputTimeline;
import io.quorate.node.GroupConfig;
import java.io.IOException;
import java.io.Reader;
import java.math.BigDecimal;
import java.net.URI;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * Builds {@code results.json}. The format is specified by the resource {@code results.schema.json}.
 */
public final class ResultsJson {
  /** The format version. Increment it when a field is removed or changes its meaning. */
  public static final int FORMAT = 2;

  /**
   * The minimum number of scheduled calls needed to determine whether a run reached its target
   * rate.
   */
  private static final int RATE_CALLS_MIN = 40;

  private static final double[] PERCENTILES = {
    0, 10, 20, 30, 40, 50, 60, 70, 80, 90, 95, 98, 99, 99.5, 99.8, 99.9, 99.95, 99.98, 99.99,
    99.995, 99.998, 99.999, 99.9999
  };

  private static final JsonMapper JSON =
      JsonMapper.builder()
          .enable(SerializationFeature.INDENT_OUTPUT)
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .enable(StreamWriteFeature.WRITE_BIGDECIMAL_AS_PLAIN)
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .build();

  private ResultsJson() {}

  /** Builds the content of {@code results.json}, with {@code created} as its timestamp. */
  static JsonNode build(
      ParameterSweep sweep,
      List<ParameterSweepResult> runs,
      @Nullable DiskProfile disk,
      Instant created) {
    ObjectNode root = JSON.createObjectNode();
    root.put("format", FORMAT);
    root.put("made", created.truncatedTo(ChronoUnit.SECONDS).toString());
    root.put("good", runs.stream().allMatch(run -> run.measured().verdict().passed()));
    // Add these fields now to fix their order in the output. Their values are filled in last.
    root.putArray("findings");
    root.putArray("notes");
    writeOptions(root.putObject("options"), sweep);
    if (!sweep.isNone()) {
      ObjectNode swept = root.putObject("sweep");
      swept.put("option", sweep.option());
      ArrayNode points = swept.putArray("points");
      sweep.points().forEach(point -> points.add(point.label()));
    }
    HostInfo.describe(root.putObject("machine"));
    if (disk != null) {
      writeDisk(root.putObject("disk"), disk);
    }
    HostInfo.addVersions(root.putObject("versions"));
    writeMetrics(root.putArray("figures"));
    ArrayNode table = root.putArray("table");
    ObjectNode costs = root.putObject("costs");
    ArrayNode each = root.putArray("runs");
    runs.forEach(run -> writeRun(each.addObject(), run));
    if (disk != null && disk.inMemory()) {
      each.forEach(run -> markVolatile((ObjectNode) run));
    }
    RunAggregator.fill(table, each);
    table.forEach(row -> writeEffectiveSettings((ObjectNode) row, runs));
    CostCurveCalculator.fill(costs, table, runs);
    addFindingsAndNotes(root);
    return root;
  }

  /** Adds the findings and notes, which are derived from the results table. */
  static void addFindingsAndNotes(ObjectNode root) {
    RunAggregator.addRatios(root);
    WinnerSelector.fill(root.putArray("findings"), root);
    ReportNotes.all(root).forEach(root.putArray("notes")::add);
  }

  private static void writeDisk(ObjectNode node, DiskProfile disk) {
    node.put("directory", disk.directory().toString());
    node.put("fileSystem", disk.fileSystem());
    node.put("device", disk.device());
    node.put("inMemory", disk.inMemory());
    node.put("syncMillis", round(disk.syncNanos() / 1e6));
    node.put("syncP99Millis", round(disk.syncP99Nanos() / 1e6));
  }

  private static void markVolatile(ObjectNode run) {
    if (run.get("durability").asText().startsWith("fsync")) {
      run.put("durability", "none (in memory)");
    }
  }

  /** Adds the optional settings, omitting those that are not set. */
  private static void writeOptionalOptions(ObjectNode node, CompareOptions options) {
    if (options.mode().connections() > 0) {
      node.put("connections", options.mode().connections());
    }
    if (!options.mode().otherBuild().isEmpty()) {
      node.put("otherBuild", options.mode().otherBuild());
    }
    if (options.autoWarmup()) {
      node.put("autoWarmup", true);
    }
    if (options.mode().applyNanos() > 0) {
      node.put("applyMillis", round(options.mode().applyNanos() / 1e6));
    }
    DeploymentOptions deployment = options.deployment();
    if (!deployment.roundTrip().isZero()) {
      node.put("rttMillis", round(deployment.roundTrip().toNanos() / 1e6));
    }
    GroupConfig group = deployment.runningGroup();
    if (group != null) {
      node.put("runningGroup", group.group().toString());
    }
    CustomWorkloadSpec machine = options.customMachine();
    if (machine != null) {
      node.put("stateMachine", machine.machineClass());
      node.put("commands", machine.commandsClass());
      node.put("queries", machine.queriesClass());
      if (!machine.setupClass().isEmpty()) {
        node.put("setup", machine.setupClass());
      }
    }
  }

  /** Parses results without losing numeric precision. */
  static JsonNode parse(String text) throws JsonProcessingException {
    return JSON.readTree(text);
  }

  /**
   * Parses a results file. Returns a {@code MissingNode}, without reading further, if the content
   * is not a JSON object.
   */
  static JsonNode parse(Reader text) throws IOException {
    try (JsonParser parser = JSON.createParser(text)) {
      return parser.nextToken() == JsonToken.START_OBJECT
          ? JSON.readValue(parser, JsonNode.class)
          : JSON.missingNode();
    }
  }

  static String write(JsonNode node) {
    try {
      return JSON.writeValueAsString(node) + "\n";
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("cannot serialize the results", e);
    }
  }

  /** Adds all options except the one that the parameter sweep varies. */
  private static void writeOptions(ObjectNode node, ParameterSweep sweep) {
    CompareOptions options = sweep.points().get(0).options();
    ArrayNode backends = node.putArray("backends");
    options.backends().forEach(backends::add);
    node.put("replicas", options.replicas());
    node.put("layout", options.mode().layout().name().toLowerCase(Locale.ROOT));
    node.put("durability", options.mode().durability().name().toLowerCase(Locale.ROOT));
    node.put("consistency", options.mode().reads());
    node.put("warmupSeconds", round(options.warmup().toNanos() / 1e9));
    node.put("durationSeconds", round(options.duration().toNanos() / 1e9));
    node.put("clients", options.clients());
    node.put("ratePerSecond", options.ratePerSecond());
    node.put("payloadBytes", options.payloadBytes());
    node.put("readPercent", options.readPercent());
    node.put("keys", options.keys());
    node.put("fault", options.fault().optionValue());
    node.put("repeat", options.repeat());
    node.put("seed", options.seed());
    URI url = options.store().url();
    node.put("s3", url == null ? "embedded" : url.toString());
    node.put("s3Latency", options.store().latency().name().toLowerCase(Locale.ROOT));
    node.put("callers", options.mode().callers().name().toLowerCase(Locale.ROOT));
    writeOptionalOptions(node, options);
    ObjectNode settings = node.putObject("settings");
    options.settings().forEach(settings::put);
    switch (sweep.option()) {
      case "clients", "replicas" -> node.remove(sweep.option());
      case "payload" -> node.remove("payloadBytes");
      case "linger" -> settings.remove(ParameterSweep.LINGER_KEY);
      default -> {
        // This comparison has no parameter sweep.
      }
    }
  }

  private static void writeMetrics(ArrayNode all) {
    for (Metric metric : Metric.ALL) {
      ObjectNode described = all.addObject();
      described.put("key", metric.key());
      described.put("title", metric.title());
      described.put("unit", metric.unit());
      described.put("better", metric.better().name().toLowerCase(Locale.ROOT));
      described.put("meaning", metric.meaning());
      described.put("decides", metric.gatesRegression());
      described.put("noise", BigDecimal.valueOf(metric.noise().fraction()));
    }
  }

  private static void writeRun(ObjectNode node, ParameterSweepResult run) {
    RunResult measured = run.measured();
    node.put("point", run.point());
    node.put("contender", measured.contender());
    node.put("durability", measured.description().durability());
    node.put("settings", measured.description().settings());
    node.put("fault", measured.fault());
    node.put("measuredSeconds", round(measured.calls().measuredNanos() / 1e9));
    node.put("answered", measured.calls().answered());
    node.put("calls", measured.calls().total());
    writeWarningFields(node, run);
    OverloadSection.write(node, measured);
    ObjectNode metrics = node.putObject("figures");
    for (Metric metric : Metric.ALL) {
      double value = metric.value().applyAsDouble(run);
      if (Double.isFinite(value)
          && !(RunAggregator.isReference(node) && metric.unit().equals("$"))) {
        metrics.put(metric.key(), round(value));
      }
    }
    writeLatencyCurve(node.putArray("latencyCurve"), measured.calls().latencies());
    writeTimeline(node.putObject("timeline"), measured.calls().timeline());
    WarmUpTrendDetector.growthPercent(measured.calls().timeline())
        .ifPresent(growth -> node.put("growthPercent", round(growth)));
    ObjectNode counts = node.putObject("counts");
    measured.counts().forEach(counts::put);
    writeHistory(node.putObject("history"), measured.verdict());
  }

  /** Adds the fields that {@link RunWarnings} evaluates. */
  private static void writeWarningFields(ObjectNode node, ParameterSweepResult run) {
    RunResult measured = run.measured();
    int putLimit =
        Integer.parseInt(
            measured.description().effectiveSettings().getOrDefault(CostModel.PUT_LIMIT_KEY, "0"));
    if (putLimit > 0 && measured.usesObjectStore() && !CostModel.isCustomStoreBackend(run)) {
      node.put("putLimitPercent", round(100 * measured.batchesPerSecond() / putLimit));
    }
    if (!measured.warmedUp()) {
      node.put("warmUpTimedOut", true);
    }

    if (run.options().ratePerSecond() * (measured.calls().measuredNanos() / 1e9)
        >= RATE_CALLS_MIN) {
      node.put(
          "ratePercent", round(100 * measured.steadyPerSecond() / run.options().ratePerSecond()));
    }
    // Report the first error only if it is unexpected. Errors are expected when a fault is injected
    // into a run of the built-in state machine.
    boolean unexpected =
        measured.fault().equals(RunResult.NO_FAULT) || run.options().customMachine() != null;
    if (unexpected && !measured.calls().firstError().isEmpty()) {
      node.put("firstError", measured.calls().firstError());
    }
  }

  /**
   * Adds the effective settings, which are the same for all runs of a contender at a sweep point.
   */
  private static void writeEffectiveSettings(ObjectNode row, List<ParameterSweepResult> runs) {
    SortedMap<String, String> all =
        runs.get(row.get("runs").get(0).intValue()).measured().description().effectiveSettings();
    if (!all.isEmpty()) {
      ObjectNode settings = row.putObject("everySetting");
      all.forEach(settings::put);
    }
  }

  /**
   * Adds the latency percentiles and the maximum latency. Percentiles for which there are too few
   * samples are omitted.
   */
  private static void writeLatencyCurve(ArrayNode curve, Histogram latencies) {
    long calls = latencies.getTotalCount();
    for (double percentile : PERCENTILES) {
      if (calls * (100 - percentile) / 100 >= 1) {
        ArrayNode point = curve.addArray();
        point.add(BigDecimal.valueOf(percentile));
        point.add(round(latencies.getValueAtPercentile(percentile) / 1e6));
      }
    }
    if (calls > 0) {
      curve.addArray().add(100).add(round(latencies.getMaxValue() / 1e6));
    }
  }

  private static void writeTimeline(ObjectNode node, ThroughputTimeline timeline) {
    node.put("intervalMillis", round(timeline.intervalNanos() / 1e6));
    if (timeline.faultNanos() >= 0) {
      node.put("faultMillis", round(timeline.faultNanos() / 1e6));
    }
    ArrayNode answers = node.putArray("answers");
    timeline.answers().forEach(answers::add);
  }

  private static void writeHistory(ObjectNode history, HistoryValidationResult verdict) {
    history.put("checked", verdict.checked());
    history.put("linearizable", verdict.linearizable());
    history.put("lost", verdict.lost());
    history.put("duplicates", verdict.duplicates());
    history.put("statesAgree", verdict.statesAgree());
    history.put("good", verdict.passed());
    if (!verdict.skipped().isEmpty()) {
      verdict.skipped().forEach(history.putArray("skipped")::add);
    }
    ArrayNode problems = history.putArray("problems");
    verdict.problems().forEach(problems::add);
  }
}
