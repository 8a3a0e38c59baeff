// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.fault;

import java.util.LinkedHashSet;
import java.util.Set;

/** The trace text of an injected fault, including its resolved and skipped targets. */
final class FaultTraceMessage {
  private final Object fault;
  private final Set<String> details = new LinkedHashSet<>();

  FaultTraceMessage(Object fault) {
    this.fault = fault;
  }

  /** Records a resolved target. */
  void addTarget(String name) {
    details.add(name);
  }

  /** Records why the fault was skipped. */
  void addSkipReason(String reason) {
    details.add(reason);
  }

  @Override
  public String toString() {
    return fault + (details.isEmpty() ? "" : " (" + String.join("; ", details) + ")");
  }
}
