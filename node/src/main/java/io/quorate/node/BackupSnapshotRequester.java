// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.outbox.EffectPage;
import io.quorate.core.outbox.Origin;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.snapshot.SnapshotDownloadInfo;
import io.quorate.node.backup.LentSnapshot;
import io.quorate.node.client.AdminRequest;
import io.quorate.node.client.Waits;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ExecutionException;

/** Selects the replicas to back up from, and requests a snapshot from one of them. */
final class BackupSnapshotRequester {
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration RETRY_DELAY = Duration.ofMillis(100);
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(10);

  /** The snapshot timeout, which is long enough to write several terabytes to a slow disk. */
  private static final Duration SNAPSHOT_TIMEOUT = Duration.ofHours(12);

  private final QuorateClient client;
  private final List<ReplicaReport> candidates;

  private BackupSnapshotRequester(QuorateClient client, List<ReplicaReport> candidates) {
    this.client = client;
    this.candidates = candidates;
  }

  /**
   * Requests the status of every replica to find those that can provide a backup.
   *
   * @throws IOException if no replica with a usable state is reachable
   */
  static BackupSnapshotRequester of(QuorateClient client) throws IOException {
    try {
      return of(client, RESPONSE_TIMEOUT);
    } catch (InterruptedIOException e) {
      throw e;
    } catch (IOException e) {
      // The short timeout only skips hung replicas. A process with little CPU time may need longer
      // to reach any of them.
      return of(client, client.callTimeout());
    }
  }

  private static BackupSnapshotRequester of(QuorateClient client, Duration timeout)
      throws IOException {
    GroupStatus group = GroupStatus.discover(client, timeout);
    Waits.checkInterrupt();
    List<ReplicaReport> usable = new ArrayList<>();
    List<String> others = new ArrayList<>();
    group.failures().forEach((node, failure) -> others.add(node + ": " + failure.getMessage()));
    group
        .reports()
        .forEach((node, report) -> {
          if (report.role() == Role.HALTED || report.role() == Role.RECOVERING) {
            others.add(node + " is excluded from the quorum: " + report.health());
          } else {
            usable.add(report);
          }
        });
    if (usable.isEmpty()) {
      throw new IOException("no replica is available for a backup: " + String.join("; ", others));
    }
    usable.sort(
        Comparator.<ReplicaReport, Boolean>comparing(each -> each.protocol().role() == Role.LEADER)
            .thenComparing(Comparator.comparingLong(ReplicaReport::appliedSlot).reversed()));
    return new BackupSnapshotRequester(client, usable);
  }

  /**
   * Returns the replicas that can serve a backup, in order of preference: the followers, starting
   * with the most up to date, and then the leader.
   */
  List<ReplicaReport> candidates() {
    return candidates;
  }

  /**
   * Takes a snapshot on a replica and opens it. The snapshot includes every command acknowledged so
   * far.
   */
  LentSnapshot takeSnapshot(ReplicaReport from) throws IOException {
    NodeId node = from.protocol().self();
    awaitCaughtUp(node);
    long deadline = System.nanoTime() + SNAPSHOT_TIMEOUT.toNanos();
    while (true) {
      try {
        var _ = Waits.on(client.takeSnapshot(node), SNAPSHOT_TIMEOUT);
        return LentSnapshot.newest(
            node.value(), client.gateway(node), new SecureRandom().nextLong());
      } catch (ExecutionException e) {
        Throwable reason = Waits.cause(e);
        boolean busy = SnapshotDownloadInfo.IN_PROGRESS.equals(reason.getMessage());
        if (!busy || System.nanoTime() > deadline) {
          throw new IOException(node + " failed to take a snapshot: " + reason.getMessage(), e);
        }
        // Retry later, because the replica is still writing an earlier snapshot.
        Waits.pause(RETRY_DELAY);
      }
    }
  }

  /**
   * Waits until the replica has applied every acknowledged command. Status reports may be stale, so
   * this uses a linearizable read of the pending effects, which works with any state machine.
   */
  private void awaitCaughtUp(NodeId node) throws IOException {
    long deadline = System.nanoTime() + CATCH_UP_TIMEOUT.toNanos();
    var read = AdminRequest.of(new EffectPage.Query(new Origin(Long.MAX_VALUE, 0), true));
    while (true) {
      try {
        var _ = Waits.on(read.sendTo(client.gateway(node)), CATCH_UP_TIMEOUT);
        return;
      } catch (ExecutionException e) {
        if (System.nanoTime() > deadline) {
          throw new IOException(
              node
                  + " cannot confirm that it has all acknowledged commands: "
                  + Waits.cause(e).getMessage(),
              e);
        }
        Waits.pause(RETRY_DELAY);
      }
    }
  }
}
