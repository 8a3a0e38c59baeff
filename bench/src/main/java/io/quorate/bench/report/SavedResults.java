// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.bench.FileErrors;
import io.quorate.node.config.DataSize;
import io.quorate.node.config.TextFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A {@code results.json} from an earlier comparison. */
public record SavedResults(Path file, Results results) {
  static final String PUT_BURST_KEY = "quorate.s3.put-burst";

  private static final DataSize FILE_SIZE_MAX = DataSize.ofMebibytes(64);
  private static final String HINT = ". Pass a results.json written by 'quorate compare'";

  /**
   * Reads a file, or the {@code results.json} in a directory.
   *
   * @throws IllegalArgumentException if it is missing or invalid
   */
  public static SavedResults read(Path path) {
    Path file = Files.isDirectory(path) ? path.resolve("results.json") : path;
    Results saved = parse(file);
    try {
      Results results = saved.withConclusions();
      // Rendering follows the references between the fields, such as the indexes of runs.
      var _ = ComparisonReport.of(results, null);
      return new SavedResults(file, results);
    } catch (RuntimeException e) {
      throw new IllegalArgumentException(file + " has inconsistent fields" + HINT, e);
    }
  }

  private static Results parse(Path file) {
    try {
      JsonNode json = ResultsJson.MAPPER.readTree(TextFiles.read(file, FILE_SIZE_MAX));
      checkFormat(file, json);
      return ResultsJson.MAPPER.treeToValue(json, Results.class);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(file + describe(e) + HINT, e);
    } catch (NoSuchFileException e) {
      throw new IllegalArgumentException("results file " + file + " does not exist", e);
    } catch (IOException e) {
      throw new IllegalArgumentException("cannot read " + file + ": " + FileErrors.reason(e), e);
    }
  }

  private static void checkFormat(Path file, JsonNode json) {
    if (json.path("format").asInt() != Results.FORMAT) {
      throw new IllegalArgumentException(
          "%s is not a supported results file: expected format %s, but found %s. Measure again"
              .formatted(
                  file,
                  Results.FORMAT,
                  json.has("format") ? "format " + json.get("format") : "no format"));
    }
    // Older releases wrote the same format number, but measured by another method.
    List<String> metrics = json.path("figures").findValuesAsText("key");
    if (!metrics.isEmpty() && !metrics.contains(Metric.COMPILER.key)) {
      throw new IllegalArgumentException(
          file + " is from a release before b337d15d9. Run 'quorate compare' to measure again");
    }
  }

  private static String describe(JsonProcessingException e) {
    if (e instanceof JsonMappingException mapping && !mapping.getPath().isEmpty()) {
      return mapping.getPath().stream()
          .map(step -> Objects.toString(step.getFieldName(), Integer.toString(step.getIndex())))
          .collect(Collectors.joining("/", ": /", " is missing or has the wrong type"));
    }
    return " is not valid JSON";
  }

  /** Returns the warm-up duration of the saved comparison, or null if the warm-up was automatic. */
  public @Nullable Duration warmup() {
    return results.options().autoWarmup() ? null : seconds(results.options().warmupSeconds());
  }

  public Duration duration() {
    return seconds(results.options().durationSeconds());
  }

  public int repeat() {
    return results.options().repeat();
  }

  public String s3Latency() {
    return results.options().s3Latency();
  }

  /**
   * Copies the S3 PUT rate limit of the saved comparison into the given settings, unless they
   * already specify a limit.
   */
  public void copyPutLimit(Map<String, String> settings) {
    for (String key : List.of(CostModel.PUT_LIMIT_KEY, PUT_BURST_KEY)) {
      String saved = results.options().settings().get(key);
      if (saved != null && settings.keySet().stream().noneMatch(key::endsWith)) {
        settings.put(key, saved);
      }
    }
  }

  private static Duration seconds(double seconds) {
    return Duration.ofNanos(Math.round(seconds * 1e9));
  }
}
