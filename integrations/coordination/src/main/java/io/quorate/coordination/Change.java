// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import io.quorate.api.statemachine.Codec;
import java.util.Optional;

/** The event for a written or removed entry. */
record Change(Table table, String key, Optional<Value> value) {
  static final Codec<Change> CODEC = Codec.of(Change.class);
}
