// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.lifecycle;

/** The values of {@code quorate.bootstrap}. */
public enum Bootstrap {
  /** A replica creates its group if it finds no data. */
  AUTO,
  /** Only {@code quorate init} or a restore creates a group. */
  NEVER
}
