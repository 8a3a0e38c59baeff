// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.workload;

import io.quorate.core.client.ClientOptions;
import java.time.Duration;

/**
 * What clients do.
 *
 * @param clients number of clients
 * @param thinkMeanNanos mean time between two calls of a client
 * @param inFlightMax unanswered calls of a client
 * @param keys registers that they share
 * @param readRate share of calls that are reads
 * @param leaseReads whether reads may ask for a lease
 * @param orderedRate share of sessions that are ordered
 * @param plainRate share of writes outside of sessions
 * @param paddingMax ballast of commands
 * @param sessionExpiry silence after which a session expires
 * @param sessionEndRate share of calls before which the session is given up
 * @param adminMeanNanos mean time between two requests of the operator; 0: there is none
 * @param client how clients wait and retry
 * @param neighbours whether each replica has a client beside it that asks no other, and does so
 *     whenever the leader changes
 * @param errands whether some commands set and cancel timers, and emit effects
 * @param advanced whether clients also use tickets, watches and {@code submitAs}, and limits and
 *     access rules may differ between replicas
 */
public record WorkloadOptions(
    int clients,
    long thinkMeanNanos,
    int inFlightMax,
    int keys,
    double readRate,
    boolean leaseReads,
    double orderedRate,
    double plainRate,
    int paddingMax,
    Duration sessionExpiry,
    double sessionEndRate,
    long adminMeanNanos,
    ClientOptions client,
    boolean neighbours,
    boolean errands,
    boolean advanced) {

  /** Creates options that are not {@link #advanced}. */
  public WorkloadOptions(
      int clients,
      long thinkMeanNanos,
      int inFlightMax,
      int keys,
      double readRate,
      boolean leaseReads,
      double orderedRate,
      double plainRate,
      int paddingMax,
      Duration sessionExpiry,
      double sessionEndRate,
      long adminMeanNanos,
      ClientOptions client,
      boolean neighbours,
      boolean errands) {
    this(
        clients,
        thinkMeanNanos,
        inFlightMax,
        keys,
        readRate,
        leaseReads,
        orderedRate,
        plainRate,
        paddingMax,
        sessionExpiry,
        sessionEndRate,
        adminMeanNanos,
        client,
        neighbours,
        errands,
        false);
  }

  /** Without neighbours and errands. */
  public WorkloadOptions(
      int clients,
      long thinkMeanNanos,
      int inFlightMax,
      int keys,
      double readRate,
      boolean leaseReads,
      double orderedRate,
      double plainRate,
      int paddingMax,
      Duration sessionExpiry,
      double sessionEndRate,
      long adminMeanNanos,
      ClientOptions client) {
    this(
        clients,
        thinkMeanNanos,
        inFlightMax,
        keys,
        readRate,
        leaseReads,
        orderedRate,
        plainRate,
        paddingMax,
        sessionExpiry,
        sessionEndRate,
        adminMeanNanos,
        client,
        false,
        false);
  }

  /** Three clients, one call after the other. */
  public static final WorkloadOptions CALM =
      new WorkloadOptions(
          3,
          20_000_000,
          1,
          5,
          0.3,
          false,
          0.5,
          0,
          64,
          Duration.ofSeconds(60),
          0,
          0,
          new ClientOptions(
              Duration.ofSeconds(10),
              Duration.ofMillis(500),
              Duration.ofMillis(2),
              Duration.ofMillis(200),
              64));

  /** The same with another number of clients. */
  public WorkloadOptions withClients(int number) {
    return with(number, client, neighbours, errands, advanced);
  }

  /** The same with clients that wait and retry otherwise. */
  public WorkloadOptions withClient(ClientOptions other) {
    return with(clients, other, neighbours, errands, advanced);
  }

  /** The same with or without neighbours. */
  public WorkloadOptions withNeighbours(boolean some) {
    return with(clients, client, some, errands, advanced);
  }

  /** The same with or without errands. */
  public WorkloadOptions withErrands(boolean some) {
    return with(clients, client, neighbours, some, advanced);
  }

  /** Returns a copy with {@link #advanced} set. */
  public WorkloadOptions withAdvanced(boolean on) {
    return with(clients, client, neighbours, errands, on);
  }

  private WorkloadOptions with(
      int clients, ClientOptions client, boolean neighbours, boolean errands, boolean advanced) {
    return new WorkloadOptions(
        clients,
        thinkMeanNanos,
        inFlightMax,
        keys,
        readRate,
        leaseReads,
        orderedRate,
        plainRate,
        paddingMax,
        sessionExpiry,
        sessionEndRate,
        adminMeanNanos,
        client,
        neighbours,
        errands,
        advanced);
  }
}
