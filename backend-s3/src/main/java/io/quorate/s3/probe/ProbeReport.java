// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.probe;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The result of probing an object store, with one check result per requirement.
 *
 * @param undeletedKeys the scratch keys that could not be deleted
 */
public record ProbeReport(List<CheckResult> results, List<String> undeletedKeys) {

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
    return !failed() && mandatoryResultsWith(CheckStatus.UNKNOWN).findAny().isEmpty();
  }

  /** Returns true if a mandatory requirement was violated, so retrying cannot help. */
  public boolean failed() {
    return mandatoryResultsWith(CheckStatus.BROKEN).findAny().isPresent();
  }

  /** Returns true if the store refused a request needed to check a mandatory requirement. */
  public boolean refused() {
    return mandatoryResultsWith(CheckStatus.UNKNOWN).anyMatch(CheckResult::refused);
  }

  /**
   * Returns the reason why the store must not be used, or empty if it passed.
   *
   * @param location the store's name, for use in the message
   */
  public Optional<String> rejectionReason(String location) {
    if (passed()) {
      return Optional.empty();
    }
    if (!failed()) {
      String reasons =
          mandatoryResultsWith(CheckStatus.UNKNOWN)
              .map(CheckResult::detail)
              .distinct()
              .collect(Collectors.joining("; "));
      return Optional.of("%s could not be probed: %s".formatted(location, reasons));
    }
    String found =
        mandatoryResultsWith(CheckStatus.BROKEN)
            .map(result -> result.requirement().description() + " (" + result.detail() + ")")
            .collect(Collectors.joining("; "));
    return Optional.of(
        ("%s is unsafe and could lose acknowledged commands. Failed checks: %s."
                + " Use an object store that supports atomic conditional writes")
            .formatted(location, found));
  }

  private Stream<CheckResult> mandatoryResultsWith(CheckStatus verdict) {
    return results.stream()
        .filter(result -> result.requirement().mandatory() && result.verdict() == verdict);
  }
}
