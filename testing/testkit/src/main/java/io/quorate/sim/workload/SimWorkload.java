// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.workload;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.api.Receipt;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.client.ClientOptions;
import io.quorate.core.client.LogClient;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.world.World;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The workload of a run: its state machine, its clients and the checks of their responses. */
public interface SimWorkload {

  /** Creates the workload for a run. */
  interface Factory {
    /** Creates a workload that is not yet connected to a cluster. */
    SimWorkload create(World world, WorkloadOptions options);
  }

  /** Creates the state machine for one run of a replica. */
  StateMachine stateMachine(NodeId node);

  /** Connects to the cluster that uses this workload's state machines. */
  void connect(SimCluster to);

  /** Returns the properties that may change during the run. */
  LoadProfile profile();

  /**
   * Generates a command for an additional client, and checks its outcome.
   *
   * @param client a number that no other client has
   * @param via submits the command so that it is applied at most once
   */
  CompletableFuture<Receipt> submit(int client, Function<byte[], CompletableFuture<Receipt>> via);

  /** Generates a query for an additional client and checks its result, or does nothing. */
  default void read(
      int client, ReadConsistency consistency, Function<byte[], CompletableFuture<Receipt>> via) {}

  /** Creates an additional client. The supplier returns another one after it was restarted. */
  default Supplier<LogClient> addClient(SimCluster cluster, String name, ClientOptions options) {
    LogClient client = cluster.client(name, options);
    return () -> client;
  }

  /** Sets which machines start with code that returns other results for the same state. */
  default void rewordResults(Predicate<NodeId> atStart) {
    throw new IllegalArgumentException(
        "the feature \"reworded\" needs the simulator's own state machine. Remove it");
  }

  /** Adds a client that watches and checks all events. Call this before {@link #start}. */
  void addWatch();

  /** Starts issuing calls. */
  void start();

  /** Stops issuing new calls. */
  void stop();

  /** Checks liveness by having every client submit a command until it is acknowledged. */
  void startLivenessCheck();

  /** Returns true if every client's command was acknowledged after {@link #startLivenessCheck}. */
  boolean hasRecovered();

  /** Returns the number of pending calls. */
  int inFlight();

  /**
   * Describes work still pending after all faults are healed, excluding client calls. Returns null
   * if there is none.
   */
  default @Nullable String describePendingWork() {
    return null;
  }

  /**
   * Describes a timer that is overdue at the given consensus time, or returns null if there is
   * none.
   */
  default @Nullable String describeOverdueTimer(long timeNanos) {
    return null;
  }

  /**
   * Returns the index of the last command that changed a replica's state, or -1 if it is not live.
   */
  long stateIndex(SimNode node);

  /** Returns a hash of a live replica's state. */
  long stateDigest(SimNode node);

  /** Checks the whole history, and fails the run on a violation. */
  void checkAll();

  /** Returns true if a check reached its limits without a verdict. */
  default boolean undecided() {
    return false;
  }

  /** Returns the number of operations invoked. */
  long called();

  /** Returns the number of operations that completed with a result. */
  long completed();

  /** Returns the number of distinct commands applied. */
  long applied();
}
