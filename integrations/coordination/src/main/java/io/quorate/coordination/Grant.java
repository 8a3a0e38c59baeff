// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import io.quorate.api.statemachine.Codec;
import java.util.UUID;

/** The value of a held lock's entry. */
record Grant(UUID claim, String owner) {
  static final Codec<Grant> CODEC = Codec.of(Grant.class);

  static Grant of(Value value) {
    return CODEC.decode(value.bytes());
  }
}
