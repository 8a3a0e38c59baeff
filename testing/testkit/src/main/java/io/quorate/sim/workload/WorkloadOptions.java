// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.workload;

import io.quorate.core.client.ClientOptions;
import java.time.Duration;

/**
 * The options of a client workload.
 *
 * @param clients number of clients
 * @param thinkMeanNanos mean time between two calls of a client
 * @param inFlightMax maximum number of pending calls per client
 * @param keys number of shared registers
 * @param readRate fraction of calls that are reads
 * @param leaseReads whether lease reads are used
 * @param orderedRate fraction of sessions that are ordered
 * @param plainRate fraction of writes without a session
 * @param paddingMax maximum padding of a command, in bytes
 * @param sessionExpiry idle time after which a session expires
 * @param sessionEndRate probability that a client ends its session before a call
 * @param adminMeanNanos mean time between admin requests, or 0 for none
 * @param client timeouts and retry options of the clients
 * @param neighbours whether each replica has a co-located client that sends requests to that
 *     replica after each leader change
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

  /** A workload of three clients, each with at most one call in flight. */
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
              64),
          false,
          false,
          false);

  /** Returns a copy with the given number of clients. */
  public WorkloadOptions withClients(int number) {
    return with(number, sessionExpiry, client, errands, advanced);
  }

  /** Returns a copy with the given timeouts and retry options. */
  public WorkloadOptions withClient(ClientOptions other) {
    return with(clients, sessionExpiry, other, errands, advanced);
  }

  /** Returns a copy with timers and effects enabled or disabled. */
  public WorkloadOptions withErrands(boolean enabled) {
    return with(clients, sessionExpiry, client, enabled, advanced);
  }

  /** Returns a copy with the {@link #advanced} client features enabled or disabled. */
  public WorkloadOptions withAdvanced(boolean on) {
    return with(clients, sessionExpiry, client, errands, on);
  }

  /** Returns a copy whose sessions expire after the given idle time. */
  public WorkloadOptions withSessionExpiry(Duration other) {
    return with(clients, other, client, errands, advanced);
  }

  private WorkloadOptions with(
      int clients,
      Duration sessionExpiry,
      ClientOptions client,
      boolean errands,
      boolean advanced) {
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
