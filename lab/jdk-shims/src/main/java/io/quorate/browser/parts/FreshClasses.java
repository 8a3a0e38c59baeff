// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.parts;

import io.quorate.api.statemachine.StateMachine;
import org.jspecify.annotations.Nullable;

/** No class can be loaded a second time in a browser; audits do without. */
public final class FreshClasses {
  private FreshClasses() {}

  /** There is none. */
  public static @Nullable StateMachine another(StateMachine machine) {
    return null;
  }
}
