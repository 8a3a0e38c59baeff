// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import io.quorate.api.cbor.Layout;
import io.quorate.api.cbor.LayoutFactory;
import io.quorate.api.cbor.Layouts;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.api.statemachine.StateMachineLayouts;
import io.quorate.api.statemachine.TypedStateMachine;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Inspects the record classes of a state machine by reflection. */
final class RecordClasses {
  private RecordClasses() {}

  static Layouts layoutsOf(StateMachine machine) {
    return unwrap(machine) instanceof TypedStateMachine<?, ?, ?> typed
        ? StateMachineLayouts.of(typed)
        : Layouts.NONE;
  }

  private static StateMachine unwrap(StateMachine machine) {
    return machine instanceof StateMachineWrapper wrapper ? unwrap(wrapper.wrapped()) : machine;
  }

  /**
   * Describes the class of a held record that has changed incompatibly without a migration, or
   * returns null. This refuses the code at its start, long before a command may use the record.
   */
  static @Nullable String conflict(StateMachine machine, List<HeldRecords.Held> held) {
    Class<?> code = unwrap(machine).getClass();
    for (HeldRecords.Held each : held) {
      if (machine.version() <= each.version() || !mayMigrate(code)) {
        Layout current = LayoutFactory.current(each.layout(), code.getClassLoader());
        String conflict =
            current.equals(Layout.NONE)
                ? null
                : SnapshotRecords.conflict(List.of(each.layout()), current);
        if (conflict != null) {
          return conflict;
        }
      }
    }
    return null;
  }

  /** Returns true if the code still has the class that a stored layout describes. */
  static boolean exists(StateMachine machine, Layout stored) {
    try {
      Class.forName(stored.type(), false, unwrap(machine).getClass().getClassLoader());
      return true;
    } catch (ClassNotFoundException | LinkageError e) {
      return false;
    }
  }

  /** Returns false if a higher snapshot version is only the default that follows the version. */
  private static boolean mayMigrate(Class<?> machine) {
    try {
      return !machine.getMethod("snapshotVersion").getDeclaringClass().equals(StateMachine.class)
          || !machine
              .getMethod("upgrade", int.class, ApplyContext.class)
              .getDeclaringClass()
              .equals(StateMachine.class);
    } catch (NoSuchMethodException | LinkageError e) {
      return true;
    }
  }
}
