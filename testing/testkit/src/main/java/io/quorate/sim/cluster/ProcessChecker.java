// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.runtime.ReplicaObserver;
import org.jspecify.annotations.Nullable;

/** Checks one process, and knows which log it opens. Each kind of run has an implementation. */
interface ProcessChecker extends ReplicaObserver {
  /** Wraps the state machine of the process. */
  default StateMachine observe(StateMachine machine) {
    return machine;
  }

  /** Returns the name of the backend that wrote the directory, or null if it is not recorded. */
  @Nullable String storedBackend();

  /** Returns the backend and the checks for a log that the process is about to open. */
  SimBackendGeneration open(int generation, BackendSpec spec);

  /** Called before the process replaces its log with that of another backend. */
  default void beforeLogDeletion() {}
}
