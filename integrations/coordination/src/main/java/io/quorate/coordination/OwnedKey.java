// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import static java.util.Objects.requireNonNull;

import java.util.UUID;

/** The key of an ephemeral entry of version 2. The name of the entry's timer shows who owns it. */
record OwnedKey(String map, String key, UUID owner) {
  OwnedKey {
    Table.checkName(map);
    requireNonNull(key, "key");
    requireNonNull(owner, "owner");
  }

  Table table() {
    return new Table(Table.Kind.MAP, map);
  }

  String timer() {
    return "owner " + owner;
  }
}
