// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.probe;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The result of probing an object store, with one check result per requirement.
 *
 * @param leftBehind the scratch keys that could not be deleted
 */
public record ProbeReport(List<CheckResult> lines, List<String> leftBehind) {

  /** The outcome of checking a requirement. */
  public enum CheckStatus {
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
  public record CheckResult(
      StoreRequirement requirement,
      CheckStatus verdict,
      String detail,
      long millis,
      boolean refused) {}

  /** Returns true if all mandatory requirements passed. */
  public boolean passed() {
    return lines.stream()
        .noneMatch(line -> line.requirement().mandatory() && line.verdict() != CheckStatus.KEPT);
  }

  /** Returns true if a mandatory requirement was violated, so retrying cannot help. */
  public boolean failed() {
    return lines.stream()
        .anyMatch(line -> line.requirement().mandatory() && line.verdict() == CheckStatus.BROKEN);
  }

  /** Returns true if the store refused a request needed to check a mandatory requirement. */
  public boolean refused() {
    return mandatory(CheckStatus.UNKNOWN).anyMatch(CheckResult::refused);
  }

  /**
   * Returns the reason why the store must not be used, or empty if it passed.
   *
   * @param location the store's name, for use in the message
   */
  public Optional<String> refusal(String location) {
    if (passed()) {
      return Optional.empty();
    }
    if (!failed()) {
      String reasons =
          mandatory(CheckStatus.UNKNOWN)
              .map(CheckResult::detail)
              .distinct()
              .collect(Collectors.joining("; "));
      return Optional.of("%s could not be probed: %s".formatted(location, reasons));
    }
    String found =
        mandatory(CheckStatus.BROKEN)
            .map(line -> line.requirement().description() + " (" + line.detail() + ")")
            .collect(Collectors.joining("; "));
    return Optional.of(
        ("%s is unsafe and could lose acknowledged commands. Failed checks: %s."
                + " Use an object store that supports atomic conditional writes")
            .formatted(location, found));
  }

  private Stream<CheckResult> mandatory(CheckStatus verdict) {
    return lines.stream()
        .filter(line -> line.requirement().mandatory() && line.verdict() == verdict);
  }
}
