// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.shims;

import io.quorate.api.statemachine.StateMachine;
import org.jspecify.annotations.Nullable;

/** Disables class reloading in the determinism audit, because browsers do not support it. */
public final class ReloadingClassLoader {
  private ReloadingClassLoader() {}

  /** Always returns null, because classes cannot be reloaded. */
  public static @Nullable StateMachine newInstanceOf(StateMachine machine) {
    return null;
  }
}
