// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.endpoint;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;

/**
 * Fault injection settings. Each probability is between 0 and 1. All of these faults are consistent
 * with S3's guarantees and have been observed on S3.
 *
 * @param seed the random seed
 * @param throttled the probability of 503 SlowDown; the request is not executed
 * @param conflicts the probability of 409 for a conditional write; the request is not executed
 * @param errors the probability of 500; the request may or may not be executed
 * @param lost the probability that a request is executed but the connection closes without a
 *     response
 * @param late the probability that a write is executed after its connection has closed
 * @param lateMillisMax the maximum delay of a late write
 * @param slowLists the probability that a listing takes an extra second
 */
public record FaultConfig(
    long seed,
    double throttled,
    double conflicts,
    double errors,
    double lost,
    double late,
    int lateMillisMax,
    double slowLists) {

  /** No faults. */
  public static final FaultConfig NONE = new FaultConfig(1, 0, 0, 0, 0, 0, 1000, 0);

  private static final List<String> NAMES =
      List.of(
          "seed", "throttled", "conflicts", "errors", "lost", "late", "late-max-ms", "slow-lists");

  /** Validates the probabilities and the maximum delay. */
  public FaultConfig {
    double sum = throttled + conflicts + errors + lost + late;
    for (double probability :
        new double[] {throttled, conflicts, errors, lost, late, slowLists, sum}) {
      if (!(probability >= 0 && probability <= 1)) {
        throw new IllegalArgumentException(
            "fault probabilities and their sum must be between 0 and 1");
      }
    }
    if (lateMillisMax < 1) {
      throw new IllegalArgumentException("late-max-ms must be at least 1, was " + lateMillisMax);
    }
  }

  /**
   * Parses settings such as {@code errors=0.01,lost=0.01,seed=7}.
   *
   * @throws IllegalArgumentException if a name or value is invalid
   */
  public static FaultConfig parse(String text) {
    TreeMap<String, Double> values = new TreeMap<>();
    List<String> wrong = new ArrayList<>();
    for (String part : text.isBlank() ? new String[0] : text.split(",")) {
      String[] pair = part.trim().split("=", 2);
      String name = pair[0].trim().toLowerCase(Locale.ROOT);
      try {
        if (!NAMES.contains(name) || pair.length < 2) {
          throw new NumberFormatException();
        }
        values.put(name, Double.parseDouble(pair[1].trim()));
      } catch (NumberFormatException e) {
        wrong.add(part.trim());
      }
    }
    if (!wrong.isEmpty()) {
      throw new IllegalArgumentException(
          "invalid fault: %s; use name=value, where name is one of %s"
              .formatted(String.join(", ", wrong), String.join(", ", NAMES)));
    }
    return new FaultConfig(
        values.getOrDefault("seed", 1.0).longValue(),
        values.getOrDefault("throttled", 0.0),
        values.getOrDefault("conflicts", 0.0),
        values.getOrDefault("errors", 0.0),
        values.getOrDefault("lost", 0.0),
        values.getOrDefault("late", 0.0),
        values.getOrDefault("late-max-ms", 1000.0).intValue(),
        values.getOrDefault("slow-lists", 0.0));
  }
}
