// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.shims;

import io.quorate.api.cbor.Layout;
import io.quorate.api.cbor.Layouts;
import io.quorate.api.statemachine.StateMachine;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Skips the check of record classes, because browsers do not support its reflection. */
public final class RecordClasses {
  private RecordClasses() {}

  /** Returns no layouts, because the lab's state machines are untyped. */
  public static Layouts layoutsOf(StateMachine machine) {
    return Layouts.NONE;
  }

  /** Always returns true, because the code cannot change while the page runs. */
  public static boolean exists(StateMachine machine, Layout stored) {
    return true;
  }

  /** Always returns null, because the code cannot change while the page runs. */
  public static @Nullable String conflict(StateMachine machine, List<?> held) {
    return null;
  }
}
