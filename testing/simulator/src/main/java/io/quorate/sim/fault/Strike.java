// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.fault;

import java.util.LinkedHashSet;
import java.util.Set;

/** A fault as it strikes, for people: whom, if the schedule does not name them, and whom not. */
final class Strike {
  private final Object fault;
  private final Set<String> known = new LinkedHashSet<>();

  Strike(Object fault) {
    this.fault = fault;
  }

  /** Who is meant. */
  void on(String name) {
    known.add(name);
  }

  /** Nothing happens, and why. */
  void spares(String why) {
    known.add(why);
  }

  @Override
  public String toString() {
    return fault + (known.isEmpty() ? "" : " (" + String.join("; ", known) + ")");
  }
}
