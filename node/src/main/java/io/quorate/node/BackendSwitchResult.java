// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import java.util.List;
import java.util.Optional;

/**
 * The result of {@link QuorateClient#switchBackend}.
 *
 * @param plan the plan, or empty if an earlier call started the switch or no switch was needed
 * @param pending a description of each member that is unreachable or has not finished switching.
 *     These members complete the switch on their own
 */
public record BackendSwitchResult(
    Outcome outcome, Optional<BackendSwitchPlan> plan, List<String> pending) {
  /** The outcome of a successful call. */
  public enum Outcome {
    /** The dry run found no problems. */
    CHECKED,
    /** The group has switched, and the new backend is serving clients. */
    SWITCHED,
    /** The group already uses the requested backend. */
    ALREADY_ACTIVE
  }

  /** Makes an immutable copy of the list. */
  public BackendSwitchResult {
    pending = List.copyOf(pending);
  }
}
