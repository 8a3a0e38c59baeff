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
import io.quorate.sim.world.Participants;
import io.quorate.sim.world.World;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The workload of a run: its state machine, its clients and the checks of their responses. */
public abstract class SimWorkload extends Participants {

  protected final World world;
  protected final WorkloadOptions options;
  protected final LoadProfile profile;
  private @Nullable SimCluster cluster;

  protected SimWorkload(World world, WorkloadOptions options, LoadProfile profile) {
    this.world = world;
    this.options = options;
    this.profile = profile;
  }

  /** Creates the state machine for one run of a replica. */
  public abstract StateMachine stateMachine(NodeId node);

  /** Connects to the cluster that uses this workload's state machines, and creates the clients. */
  public final void connect(SimCluster to) {
    cluster = to;
    addClients(to);
  }

  protected abstract void addClients(SimCluster to);

  protected final SimCluster cluster() {
    return Objects.requireNonNull(cluster, "the workload is not connected");
  }

  /** Returns the properties that may change during the run. */
  public final LoadProfile profile() {
    return profile;
  }

  /**
   * Generates a command for an additional client, and checks its outcome.
   *
   * @param client a number that no other client has
   * @param via submits the command so that it is applied at most once
   */
  public abstract CompletableFuture<Receipt> submit(
      int client, Function<byte[], CompletableFuture<Receipt>> via);

  /** Generates a query for an additional client and checks its result, or does nothing. */
  public void read(
      int client, ReadConsistency consistency, Function<byte[], CompletableFuture<Receipt>> via) {}

  /** Creates an additional client. The supplier returns another one after it was restarted. */
  public Supplier<LogClient> addClient(String name, ClientOptions clientOptions) {
    LogClient client = cluster().client(name, clientOptions);
    return () -> client;
  }

  /** Adds a client that watches and checks all events. Call this before {@link #start}. */
  public abstract void addWatch();

  /** Runs the fault phase, if the workload blocks in virtual time. It then calls the argument. */
  public void drive(Runnable endFaults) {}

  /** Describes a timer that is overdue at the given consensus time, or returns null. */
  public @Nullable String describeOverdueTimer(long timeNanos) {
    return null;
  }

  /** Returns the index of the last command that changed a replica's state, or -1 if it is down. */
  public abstract long stateIndex(SimNode node);

  /** Returns a hash of a live replica's state. */
  public abstract long stateDigest(SimNode node);

  /** Returns the number of distinct commands applied. */
  public abstract long applied();

  /** Returns the number of operations invoked. */
  public abstract long called();

  /** Returns the number of operations that completed with a result. */
  public abstract long completed();

  /** Returns true if a check reached its limits without a verdict. */
  public boolean undecided() {
    return false;
  }
}
