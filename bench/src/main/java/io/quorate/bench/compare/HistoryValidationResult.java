// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorate.bench.StoredValues.OmitEmpty;
import java.util.List;

/**
 * The result of checking a run's history, as it is stored in {@code results.json}.
 *
 * @param checked number of calls checked for linearizability
 * @param linearizable whether the calls on every checked key are linearizable
 * @param lost number of acknowledged writes missing from the final state
 * @param duplicates number of writes that were applied more than once
 * @param statesAgree whether all surviving replicas have the same state
 * @param problems descriptions of the violations, if any
 * @param skipped the names of the checks that could not be performed in this run
 */
public record HistoryValidationResult(
    long checked,
    boolean linearizable,
    long lost,
    long duplicates,
    boolean statesAgree,
    List<String> problems,
    @OmitEmpty List<String> skipped) {

  /** Creates the result for a run in which no check was skipped. */
  public HistoryValidationResult(
      long checked,
      boolean linearizable,
      long lost,
      long duplicates,
      boolean statesAgree,
      List<String> problems) {
    this(checked, linearizable, lost, duplicates, statesAgree, problems, List.of());
  }

  /** Combines the results of one contender's runs, which all skip the same checks. */
  public static HistoryValidationResult combine(List<HistoryValidationResult> all) {
    return new HistoryValidationResult(
        all.stream().mapToLong(HistoryValidationResult::checked).sum(),
        all.stream().allMatch(HistoryValidationResult::linearizable),
        all.stream().mapToLong(HistoryValidationResult::lost).sum(),
        all.stream().mapToLong(HistoryValidationResult::duplicates).sum(),
        all.stream().allMatch(HistoryValidationResult::statesAgree),
        all.stream().flatMap(each -> each.problems.stream()).toList(),
        all.getFirst().skipped);
  }

  /** Returns true if the run passed all checks. */
  @JsonProperty(value = "good", access = JsonProperty.Access.READ_ONLY)
  public boolean passed() {
    return linearizable && lost == 0 && duplicates == 0 && statesAgree && problems.isEmpty();
  }
}
