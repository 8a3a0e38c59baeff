// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The configuration of a system under test, as displayed in the report.
 *
 * @param durability the failures that an acknowledged command survives
 * @param settings the versions, timeouts and changed defaults that a reader needs to judge the
 *     results; may be empty
 * @param effectiveSettings all effective settings by full key, except per-run values such as
 *     addresses
 */
public record ContenderDescription(
    String durability, String settings, SortedMap<String, String> effectiveSettings) {
  /** Creates a description with an empty map of effective settings. */
  public ContenderDescription(String durability, String settings) {
    this(durability, settings, new TreeMap<>());
  }
}
