// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.probe;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The result of a probe, with one line per requirement.
 *
 * @param leftBehind the scratch keys that could not be deleted
 */
public record ProbeReport(List<Line> lines, List<String> leftBehind) {

  /** The outcome of checking a requirement. */
  public enum Verdict {
    /** No violation was observed. */
    KEPT,
    /** A violation was observed. */
    BROKEN,
    /** The check was inconclusive. */
    UNKNOWN
  }

  /**
   * The result for one requirement.
   *
   * @param detail a description of what was tested and observed
   * @param refused whether the check was inconclusive because the store refused a request
   */
  public record Line(
      Requirement requirement, Verdict verdict, String detail, long millis, boolean refused) {}

  /** Returns true if all mandatory requirements passed. */
  public boolean fit() {
    return lines.stream()
        .noneMatch(line -> line.requirement().vital() && line.verdict() != Verdict.KEPT);
  }

  /** Returns true if a mandatory requirement was violated, so retrying cannot help. */
  public boolean unfit() {
    return lines.stream()
        .anyMatch(line -> line.requirement().vital() && line.verdict() == Verdict.BROKEN);
  }

  /** Returns true if the store refused a request needed to check a mandatory requirement. */
  public boolean refused() {
    return vital(Verdict.UNKNOWN).anyMatch(Line::refused);
  }

  /**
   * Returns the reason why the store must not be used, or empty if it passed.
   *
   * @param place the store's name, for use in the message
   */
  public Optional<String> refusal(String place) {
    if (fit()) {
      return Optional.empty();
    }
    if (!unfit()) {
      String reasons =
          vital(Verdict.UNKNOWN).map(Line::detail).distinct().collect(Collectors.joining("; "));
      return Optional.of("%s could not be probed: %s".formatted(place, reasons));
    }
    String found =
        vital(Verdict.BROKEN)
            .map(line -> line.requirement().sentence() + " (" + line.detail() + ")")
            .collect(Collectors.joining("; "));
    return Optional.of(
        ("%s would lose acknowledged commands. Failed checks: %s. Use a store whose "
                    + "conditional writes")
                .formatted(place, found)
            + " are atomic");
  }

  private Stream<Line> vital(Verdict verdict) {
    return lines.stream().filter(line -> line.requirement().vital() && line.verdict() == verdict);
  }
}
