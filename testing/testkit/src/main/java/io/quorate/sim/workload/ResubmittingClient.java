// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.workload;

import io.quorate.api.ReplicatedLog;
import io.quorate.core.client.ClientOptions;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.world.Participant;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.World;
import java.time.Duration;

/**
 * A client that resubmits the tickets of other clients, before or after those clients get a
 * response. It acts like a standby process that wrongly considers the primary dead.
 */
final class ResubmittingClient implements Participant {
  private static final String NAME = "standby";
  private static final long MILLI = 1_000_000;

  /**
   * Client options with short retry delays. They make the standby client quickly skip any missing
   * earlier commands of the session, while the original client is still waiting for their results.
   */
  private static final ClientOptions OPTIONS =
      new ClientOptions(
          Duration.ofSeconds(5),
          Duration.ofSeconds(1),
          Duration.ofMillis(1),
          Duration.ofMillis(8),
          1);

  /** The maximum number of in-flight calls, which prevents overloading a slow group. */
  private static final int IN_FLIGHT_MAX = 4;

  private final World world;
  private final Ledger ledger;
  private final ReplicatedLog log;
  private final SimRandom random;
  private int inFlight;
  private boolean stopped;

  ResubmittingClient(World world, SimCluster cluster, Ledger ledger) {
    this.world = world;
    this.ledger = ledger;
    this.log = cluster.client(NAME, OPTIONS);
    this.random = world.random(NAME);
  }

  /** Stores the ticket of an operation, and resubmits it after a random delay. */
  void scheduleResubmit(ClientOperation operation, byte[] ticket) {
    world.after(random.logBetween(MILLI, 5_000 * MILLI), () -> resubmit(operation, ticket));
  }

  @Override
  public void stop() {
    stopped = true;
  }

  @Override
  public int inFlight() {
    return inFlight;
  }

  private void resubmit(ClientOperation original, byte[] ticket) {
    if (stopped || inFlight >= IN_FLIGHT_MAX) {
      return;
    }
    world.coverage().hit("ticket.repeated");
    ClientOperation again = ledger.onResubmit(NAME, original);
    inFlight++;
    log.repeat(ticket)
        .whenComplete((receipt, failure) -> {
          inFlight--;
          ledger.onComplete(again, receipt, failure);
        });
  }
}
