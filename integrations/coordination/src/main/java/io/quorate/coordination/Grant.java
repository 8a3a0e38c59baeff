// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import io.quorate.api.statemachine.Codec;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The value of a held lock's entry.
 *
 * @param token null before version 3, when the token was the version of the entry
 */
record Grant(UUID claim, String owner, @Nullable Long token) {
  static final Codec<Grant> CODEC = Codec.of(Grant.class);

  static Grant of(Value value) {
    return CODEC.decode(value.bytes());
  }

  static long tokenOf(Value value) {
    return Objects.requireNonNullElse(of(value).token(), value.version());
  }
}
