// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.bench.FileErrors;
import io.quorate.node.config.DataSize;
import io.quorate.node.config.TextFiles;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A {@code results.json} from an earlier comparison, possibly of an earlier release. */
public final class SavedResults {
  private static final DataSize FILE_SIZE_MAX = DataSize.ofMebibytes(64);

  static final String PUT_BURST_KEY = "quorate.s3.put-burst";

  private final Path file;
  private final ObjectNode root;

  private SavedResults(Path file, ObjectNode root) {
    this.file = file;
    this.root = root;
  }

  /**
   * Reads a file, or the {@code results.json} in a directory.
   *
   * @throws IllegalArgumentException if it is missing or invalid
   */
  public static SavedResults read(Path path) {
    Path file = Files.isDirectory(path) ? path.resolve("results.json") : path;
    JsonNode json = parse(file);
    if (!(json instanceof ObjectNode root) || json.path("format").asInt() != ResultsJson.FORMAT) {
      throw new IllegalArgumentException(
          "%s is not a supported results file: expected format %s, but found %s"
              .formatted(
                  file,
                  ResultsJson.FORMAT,
                  json.has("format") ? "format " + json.get("format") : "no format"));
    }
    new ResultsTypeValidator(file).validate(root);
    try {
      upgrade(root);
      recordPutBurst(root);
      // Earlier releases chose their winners by another rule.
      ResultsJson.addFindingsAndNotes(root);
      // Validate the results by rendering them, which fails if a required field is missing.
      var unused = ComparisonReport.render(root, null);
    } catch (RuntimeException e) {
      throw new IllegalArgumentException(
          file + " has missing or invalid fields. Pass a results.json written by 'quorate compare'",
          e);
    }
    return new SavedResults(file, root);
  }

  private static JsonNode parse(Path file) {
    try (Reader text = TextFiles.open(TextFiles.readBytes(file, FILE_SIZE_MAX), file.toString())) {
      return ResultsJson.parse(text);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(
          file + " is not valid JSON. Pass a results.json written by 'quorate compare'", e);
    } catch (NoSuchFileException e) {
      throw new IllegalArgumentException("results file " + file + " does not exist", e);
    } catch (IOException e) {
      throw new IllegalArgumentException("cannot read " + file + ": " + FileErrors.reason(e), e);
    }
  }

  /**
   * Adds the fields that earlier releases did not record. Those releases ran S3 without a PUT
   * limit.
   */
  private static void upgrade(ObjectNode root) {
    ObjectNode options = root.withObjectProperty("options");
    if (options.has("callers")) {
      return;
    }
    options.put("callers", "callback");
    for (JsonNode row : root.required("table")) {
      RunAggregator.aggregate(
          (ObjectNode) row,
          row.get("runs").valueStream().map(run -> root.get("runs").get(run.intValue())).toList());
      ObjectNode settings = options.withObjectProperty("settings");
      if (row.get("contender").asText().equals("s3")
          && !hasPutLimit(settings.propertyStream().map(Map.Entry::getKey))) {
        settings.put(CostModel.PUT_LIMIT_KEY, "0");
      }
    }
  }

  /** Earlier releases measured S3 with its burst allowance, so a new run against them must too. */
  private static void recordPutBurst(ObjectNode root) {
    JsonNode burst = root.required("table").findValue(PUT_BURST_KEY);
    ObjectNode settings = root.withObjectProperty("options").withObjectProperty("settings");
    if (burst != null
        && predatesTurns(root)
        && root.at("/options/ratePerSecond").asInt() == 0
        && !settings.has("s3.put-burst")) {
      settings.set(PUT_BURST_KEY, burst);
    }
  }

  /** Returns true for the results of a release that measured one contender after another. */
  static boolean predatesTurns(JsonNode root) {
    return root.findValue("compilerPercent") == null;
  }

  private static boolean hasPutLimit(Stream<String> keys) {
    return keys.anyMatch(key -> key.endsWith("s3.max-puts-per-second"));
  }

  Path file() {
    return file;
  }

  JsonNode root() {
    return root;
  }

  /** Returns the warm-up duration of the saved comparison, or null if the warm-up was automatic. */
  public @Nullable Duration warmup() {
    return root.at("/options/autoWarmup").asBoolean() ? null : seconds("warmupSeconds");
  }

  public Duration duration() {
    return seconds("durationSeconds");
  }

  public int repeat() {
    return root.at("/options/repeat").asInt(1);
  }

  public String s3Latency() {
    return root.at("/options/s3Latency").asText();
  }

  /**
   * Copies the S3 PUT rate limit of the saved comparison into the given settings, unless they
   * already specify a limit.
   */
  public void copyPutLimit(Map<String, String> settings) {
    for (String key : List.of(CostModel.PUT_LIMIT_KEY, PUT_BURST_KEY)) {
      JsonNode saved = root.at("/options/settings").get(key);
      if (saved != null && settings.keySet().stream().noneMatch(key::endsWith)) {
        settings.put(key, saved.asText());
      }
    }
  }

  private Duration seconds(String option) {
    return Duration.ofNanos(Math.round(root.get("options").path(option).asDouble() * 1e9));
  }
}
