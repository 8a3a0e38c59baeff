// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;

/** A stored value. Its version is the index of the command that wrote it, and is never reused. */
record Value(byte[] bytes, long version) {
  long number() {
    return Long.parseLong(new String(bytes, UTF_8));
  }

  /** Encodes a counter. */
  static byte[] encode(long number) {
    return Long.toString(number).getBytes(UTF_8);
  }
}
