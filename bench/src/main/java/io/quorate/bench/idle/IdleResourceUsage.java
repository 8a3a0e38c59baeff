// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.idle;

import java.util.Locale;

/**
 * The resource usage of a process with idle groups.
 *
 * @param residentMiB resident memory after a garbage collection ({@code VmRSS})
 * @param residentBeforeMiB resident memory after startup, before any explicit collection
 * @param anonymousMiB resident memory that is not file-backed ({@code RssAnon})
 * @param heapUsedMiB live heap after a collection
 * @param heapCommittedMiB committed heap
 * @param cpuPercent idle CPU usage, as a percentage of one processor
 * @param messagesPerSecond idle message rate of all replicas together
 * @param startMillis time until every group had applied a command
 */
public record IdleResourceUsage(
    String backend,
    int groups,
    int replicasOfAGroup,
    double residentMiB,
    double residentBeforeMiB,
    double anonymousMiB,
    double heapUsedMiB,
    double heapCommittedMiB,
    int threads,
    int openFiles,
    double cpuPercent,
    long messagesPerSecond,
    long startMillis) {

  @Override
  public String toString() {
    return String.format(
        Locale.ROOT,
        "%s, %d groups of %d replicas: resident memory %.0f MiB (before GC %.0f,"
            + " anonymous %.0f, heap %.0f of %.0f), %d threads, %d open files, %.1f%% CPU,"
            + " %d messages/s, started in %d ms",
        backend,
        groups,
        replicasOfAGroup,
        residentMiB,
        residentBeforeMiB,
        anonymousMiB,
        heapUsedMiB,
        heapCommittedMiB,
        threads,
        openFiles,
        cpuPercent,
        messagesPerSecond,
        startMillis);
  }
}
