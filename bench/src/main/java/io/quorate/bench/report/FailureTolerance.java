// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;

/**
 * Describes the failures that a contender's data would survive in the deployment that a comparison
 * models. A bucket is in one region, whatever the distance between the replicas.
 */
final class FailureTolerance {
  static final String TITLE = "survives the loss of";

  /** The round trip from which replicas count as being in different regions. */
  private static final int REGION_MILLIS_MIN = 10;

  private FailureTolerance() {}

  static String describe(JsonNode root, JsonNode row) {
    if (usesBucket(row)) {
      return switch (ReportNotes.embeddedLatency(root)) {
        case "standard" -> "all machines + 1 zone";
        case "express" -> "all machines, but no zone";
        default -> "all machines";
      };
    }
    int replicas = replicas(root, row);
    return replicas < 3 || RunAggregator.isReference(row)
        ? "nothing"
        : (replicas - 1) / 2 + " of " + replicas + " " + failureDomain(root) + "s";
  }

  /** Returns true for a bucket that does not pay for a distance that other contenders pay for. */
  static boolean isWeaker(JsonNode root, JsonNode row) {
    String domain = failureDomain(root);
    return usesBucket(row)
        && replicas(root, row) >= 3
        && !root.get("table").valueStream().allMatch(FailureTolerance::usesBucket)
        && (domain.equals("region") || (domain.equals("zone") && isSingleZone(root)));
  }

  private static boolean isSingleZone(JsonNode root) {
    return ReportNotes.embeddedLatency(root).equals("express");
  }

  /** Returns the sentence that must accompany any ranking of rows with unequal durability. */
  static Optional<String> caveat(JsonNode root, List<JsonNode> rows) {
    List<JsonNode> buckets = rows.stream().filter(FailureTolerance::usesBucket).toList();
    if (buckets.isEmpty() || buckets.size() == rows.size()) {
      return Optional.empty();
    }
    String names = ReportNumberFormatter.joinWithAnd(RunAggregator.names(buckets));
    return Optional.of(
        isWeaker(root, buckets.getFirst())
            ? "The ranking omits %s, whose bucket does not survive the loss of its %s."
                .formatted(names, isSingleZone(root) ? "zone" : "region")
            : "The durability of %s differs from the rest; see \"%s\".".formatted(names, TITLE));
  }

  static String failureDomain(JsonNode root) {
    double millis = root.at("/options/rttMillis").asDouble();
    return millis >= REGION_MILLIS_MIN ? "region" : millis > 0 ? "zone" : "machine";
  }

  static boolean usesBucket(JsonNode row) {
    return row.get("figures").has("requestsPerThousand");
  }

  private static int replicas(JsonNode root, JsonNode row) {
    return root.at("/options/replicas").asInt(row.get("point").asInt());
  }
}
