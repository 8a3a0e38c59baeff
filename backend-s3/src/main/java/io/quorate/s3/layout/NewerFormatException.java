// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.layout;

/** Thrown when an object is intact, but a later release has written it. */
public final class NewerFormatException extends CorruptObjectException {
  private static final long serialVersionUID = 1L;

  NewerFormatException(String key, int format, int formatMax) {
    super(
        key,
        "it has format %s, but this release reads only formats up to %s. Upgrade Quorate"
            .formatted(format, formatMax));
  }
}
