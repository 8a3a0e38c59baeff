// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Records the history of named values. A row is added only when a value changes. */
final class ValueHistory {
  private final Map<String, Object> latest = new HashMap<>();
  private final List<List<Object>> rows = new ArrayList<>();

  void record(long nanos, String name, Object value) {
    if (!value.equals(latest.put(name, value))) {
      rows.add(List.of(nanos, name, value));
    }
  }

  /** Returns the time, name and new value of each change. */
  List<List<Object>> rows() {
    return rows;
  }
}
