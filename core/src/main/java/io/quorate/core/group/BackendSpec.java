// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group;

import io.quorate.core.log.ByteReader;
import io.quorate.core.log.ByteWriter;

/**
 * Identifies a backend and its settings.
 *
 * @param name the value of {@code quorate.backend}
 * @param settings the backend's configuration section as text. It is replicated and included in
 *     backups, so it must not contain secrets
 */
public record BackendSpec(String name, String settings) {
  /** Appends this value to {@code out}. */
  public void writeTo(ByteWriter out) {
    out.putText(name).putText(settings);
  }

  /** Reads a value written by {@link #writeTo}. */
  public static <E extends Exception> BackendSpec readFrom(ByteReader<E> in) throws E {
    return new BackendSpec(in.getText(), in.getText());
  }
}
