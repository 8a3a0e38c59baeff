// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.fault;

import java.util.LinkedHashSet;
import java.util.Set;

/** The trace text of an injected fault, including its resolved and skipped targets. */
final class Strike {
  private final Object fault;
  private final Set<String> known = new LinkedHashSet<>();

  Strike(Object fault) {
    this.fault = fault;
  }

  /** Records a resolved target. */
  void on(String name) {
    known.add(name);
  }

  /** Records why the fault was skipped. */
  void spares(String why) {
    known.add(why);
  }

  @Override
  public String toString() {
    return fault + (known.isEmpty() ? "" : " (" + String.join("; ", known) + ")");
  }
}
