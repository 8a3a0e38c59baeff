// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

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

  static String describe(Results results, ResultRow row) {
    if (row.usesBucket()) {
      return switch (ReportNotes.embeddedLatency(results)) {
        case "standard" -> "all machines + 1 zone";
        case "express" -> "all machines, but no zone";
        default -> "all machines";
      };
    }
    int replicas = replicas(results, row);
    return replicas < 3 || row.isReference()
        ? "nothing"
        : (replicas - 1) / 2 + " of " + replicas + " " + failureDomain(results) + "s";
  }

  /** Returns true for a bucket that does not pay for a distance that other contenders pay for. */
  static boolean isWeaker(Results results, ResultRow row) {
    String domain = failureDomain(results);
    return row.usesBucket()
        && replicas(results, row) >= 3
        && !results.table().stream().allMatch(ResultRow::usesBucket)
        && (domain.equals("region") || (domain.equals("zone") && isSingleZone(results)));
  }

  private static boolean isSingleZone(Results results) {
    return ReportNotes.embeddedLatency(results).equals("express");
  }

  /** Returns the sentence that must accompany any ranking of rows with unequal durability. */
  static Optional<String> caveat(Results results, List<ResultRow> rows) {
    List<ResultRow> buckets = rows.stream().filter(ResultRow::usesBucket).toList();
    if (buckets.isEmpty() || buckets.size() == rows.size()) {
      return Optional.empty();
    }
    String names = ReportNumberFormatter.joinWithAnd(ResultRow.names(buckets));
    return Optional.of(
        isWeaker(results, buckets.getFirst())
            ? "The ranking omits %s, whose bucket does not survive the loss of its %s."
                .formatted(names, isSingleZone(results) ? "zone" : "region")
            : "The durability of %s differs from the rest; see \"%s\".".formatted(names, TITLE));
  }

  static String failureDomain(Results results) {
    double millis = results.options().rttMillis();
    return millis >= REGION_MILLIS_MIN ? "region" : millis > 0 ? "zone" : "machine";
  }

  private static int replicas(Results results, ResultRow row) {
    Integer replicas = results.options().replicas();
    return replicas == null ? Integer.parseInt(row.point()) : replicas;
  }
}
