// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.api.GroupId;
import io.quorate.core.port.Backend;
import io.quorate.core.port.ObjectStore;
import io.quorate.core.port.RemoteLogManager;
import io.quorate.sim.objectstore.BucketInvariant;
import io.quorate.sim.world.SimRandom;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/** Lets the simulator switch to and from a backend that keeps its log in an object store. */
public interface RemoteLogPlugin extends SimPlugin {
  /** Gives a simulated process access to the object store and to virtual time. */
  interface BlockingContext {
    /** Opens a client for the simulated bucket. */
    ObjectStore openStore();

    /** Blocks in virtual time until the future completes or the timeout expires. */
    void await(CompletableFuture<?> future, Duration timeout);

    /** Returns the machine's monotonic time. */
    long nanoTime();
  }

  /** Returns a randomly configured backend whose keys have the given prefix. */
  Backend backendAt(String prefix, SimRandom random);

  /** Returns a backend with fixed settings whose keys have the given prefix. */
  Backend defaultBackendAt(String prefix);

  /** Returns the production implementation of the log at the given prefix. */
  RemoteLogManager remoteLog(
      String prefix, GroupId group, BlockingContext context, SimRandom random);

  /** Returns the log with the settings of {@link #defaultBackendAt}. */
  RemoteLogManager defaultRemoteLog(
      String prefix, GroupId group, BlockingContext context, SimRandom random);

  /**
   * Returns an invariant that checks all logs at the given prefixes.
   *
   * @param onRetire receives the last epoch of a log whenever a replica attempts to retire it
   */
  BucketInvariant invariant(List<String> prefixes, LongConsumer onRetire);
}
