// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.workload;

import io.quorate.api.NodeId;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.fault.ScriptCalls;
import io.quorate.sim.world.World;
import org.jspecify.annotations.Nullable;

/**
 * What the replicas of a run replicate, what its clients do, and whether their answers are right.
 */
public interface Work extends ScriptCalls {

  /** Makes the work of one run. */
  interface Maker {
    /** Work to be connected to a cluster in this world. */
    Work make(World world, WorkloadOptions options);
  }

  /** Makes the state machine of an incarnation; for the cluster. */
  StateMachine stateMachine(NodeId node);

  /** Connects to the cluster whose state machines were made here. */
  void connect(SimCluster to);

  /** Begins to call. */
  void start();

  /** Ends new calls. */
  void stop();

  /** Lets every client submit one more command until it is acknowledged. */
  void prove();

  /** Whether every client's command was acknowledged after {@link #prove}. */
  boolean hasProved();

  /** Calls that were not answered yet. */
  int inFlight();

  /** What the healed group has still to do beside answering calls; null if that is all done. */
  @Nullable String waiting();

  /** A timer that should have fired by this consensus time; null if none. */
  @Nullable String overdue(long timeNanos);

  /** Last command that changed the state of a live replica; -1 if it does not live. */
  long stateIndex(SimNode node);

  /** Hash over the state of a live replica. */
  long stateDigest(SimNode node);

  /** Checks the whole history, and makes the world fail if it is wrong. */
  void checkAll();

  /** Whether a check found no verdict within its limits. */
  boolean undecided();

  /** Operations that clients called. */
  long called();

  /** Those of them that ended with a result. */
  long completed();

  /** Commands that were applied, each counted once. */
  long applied();
}
