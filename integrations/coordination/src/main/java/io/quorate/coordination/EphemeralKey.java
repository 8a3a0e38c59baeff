// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import static java.util.Objects.requireNonNull;

import java.util.UUID;

/**
 * Identifies an ephemeral entry.
 *
 * @param owner the client that renews the entry
 * @param number distinguishes the entries that one client creates for the same key
 */
record EphemeralKey(UUID owner, long number, String map, String key) {
  EphemeralKey {
    requireNonNull(owner, "owner");
    Table.checkName(map);
    requireNonNull(key, "key");
  }

  Table table() {
    return new Table(Table.Kind.MAP, map);
  }
}
