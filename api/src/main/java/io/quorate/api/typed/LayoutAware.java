// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.typed;

import io.quorate.api.ReplicatedLog;
import io.quorate.api.cbor.Layouts;

/**
 * A log that can compare the records of a {@link TypedLog} with those of the group.
 *
 * @hidden
 */
public interface LayoutAware {
  /** Returns a view that refuses the calls that the group or the caller would misread. */
  ReplicatedLog withLayouts(Layouts layouts);

  /** Returns such a view of any log, or the log itself if there is nothing to compare. */
  static ReplicatedLog view(ReplicatedLog log, Layouts layouts) {
    return log instanceof LayoutAware aware && !layouts.equals(Layouts.NONE)
        ? aware.withLayouts(layouts)
        : log;
  }
}
