// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import java.util.Optional;

/**
 * Reads one entry of a table, or all of them if there is no key. Without a table, it lists the
 * locks.
 */
record Query(Optional<Table> table, Optional<String> key) {
  static final Query LOCKS = new Query(Optional.empty(), Optional.empty());

  Query(Table table, Optional<String> key) {
    this(Optional.of(table), key);
  }
}
