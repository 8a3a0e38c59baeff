// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.api.NodeId;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.LogSeal;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.snapshot.SnapshotHeader;
import io.quorate.node.backup.BackupProgress;
import io.quorate.node.backup.CheckedContent;
import io.quorate.node.backup.LentSnapshot;
import io.quorate.node.client.Waits;
import io.quorate.node.plugin.SharedLog;
import io.quorate.node.plugin.StartException;
import io.quorate.node.plugin.StorageEngine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Replaces the state of a stopped, diverged replica with a snapshot from a healthy peer.
 *
 * <p>Only derived state is replaced. The log, the hard state and the membership file are preserved,
 * so the replica keeps its votes and acknowledged writes. The new snapshot is durable before
 * anything is deleted, so an interrupted repair can be repeated.
 *
 * @hidden
 */
public final class ReplicaRepair {
  /**
   * The snapshot from which the replica will start.
   *
   * @param peer the replica that took it
   * @param index the last command that it includes
   */
  public record Result(NodeId peer, long index, long sizeBytes) {}

  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration RETRY_DELAY = Duration.ofMillis(100);

  private final StoppedReplica replica;
  private final QuorateConfig config;
  private final StorageEngine.Opened files;

  private ReplicaRepair(StoppedReplica replica) {
    this.replica = replica;
    config = BackendSpecs.overlayStored(replica.config(), replica.backend());
    files = replica.files();
  }

  /**
   * Repairs a replica whose data directory is on this machine. This call blocks, and waits up to 30
   * seconds for the peers to elect a leader.
   *
   * @param from the peer to copy; if empty, a healthy one is chosen, preferably a follower
   * @throws StartException if the replica is running, or has no files here
   * @throws IOException if no healthy peer of the same group provides a snapshot
   */
  public static Result run(QuorateConfig config, Optional<NodeId> from, BackupProgress progress)
      throws IOException {
    try (StoppedReplica replica = StoppedReplica.openExisting(config);
        QuorateClient client = QuorateClient.connect(config.groupConfig())) {
      return new ReplicaRepair(replica).repair(client, from, progress);
    } catch (StartException e) {
      Throwable lock = StoppedReplica.lockOf(e);
      throw lock == null
          ? e
          : new StartException(
              lock.getMessage() + ". Stop replica " + config.node() + " before you repair it", e);
    }
  }

  private Result repair(QuorateClient client, Optional<NodeId> from, BackupProgress progress)
      throws IOException {
    BackupSnapshotRequester source = awaitElection(client, from, progress);
    ReplicaReport peer = choosePeer(source.candidates(), from);
    requireSameGroup(peer);
    progress.begins(peer.node() + " is taking a snapshot");
    LentSnapshot snapshot = source.takeSnapshot(peer);
    SnapshotHeader header = snapshot.header();
    requireUsable(header, peer.node());
    SnapshotRef saved = save(header, snapshot, progress);
    files.snapshots().prune(0, List.of(saved));
    files.deleteResults();
    return new Result(peer.node(), saved.lastIndex(), saved.sizeBytes());
  }

  /**
   * Queries the peers until they have a leader. Stopping this replica may have caused an election.
   */
  private BackupSnapshotRequester awaitElection(
      QuorateClient client, Optional<NodeId> from, BackupProgress progress) throws IOException {
    long startNanos = System.nanoTime();
    BackupSnapshotRequester source = queryPeers(client);
    if (isElecting(source, from)) {
      progress.begins("waiting for the peers to elect a leader");
    }
    while (isElecting(source, from)
        && System.nanoTime() - startNanos < ELECTION_TIMEOUT.toNanos()) {
      Waits.pause(RETRY_DELAY);
      source = queryPeers(client);
    }
    return source;
  }

  private static BackupSnapshotRequester queryPeers(QuorateClient client) throws IOException {
    try {
      return BackupSnapshotRequester.of(client);
    } catch (IOException e) {
      throw new IOException(
          "no peer is available. Start the other replicas, and check 'quorate status'", e);
    }
  }

  private boolean isElecting(BackupSnapshotRequester source, Optional<NodeId> from) {
    List<ReplicaReport> peers = eligiblePeers(source.candidates(), from);
    return peers.stream().noneMatch(ReplicaReport::healthy)
        && peers.stream().anyMatch(peer -> peer.leader().isEmpty() && peer.suspension().isEmpty());
  }

  private List<ReplicaReport> eligiblePeers(List<ReplicaReport> candidates, Optional<NodeId> from) {
    return candidates.stream()
        .filter(peer -> !peer.node().equals(config.node()))
        .filter(peer -> from.map(peer.node()::equals).orElse(true))
        .toList();
  }

  private ReplicaReport choosePeer(List<ReplicaReport> candidates, Optional<NodeId> from)
      throws IOException {
    List<String> unhealthy = new ArrayList<>();
    for (ReplicaReport peer : eligiblePeers(candidates, from)) {
      if (peer.healthy()) {
        return peer;
      }
      unhealthy.add(peer.node() + ": " + peer.health());
    }
    throw new IOException(
        from.map(node -> node + " is not a healthy peer").orElse("no peer is healthy")
            + (unhealthy.isEmpty() ? "" : " (" + String.join("; ", unhealthy) + ")")
            + ". Run 'quorate status' for details");
  }

  private void requireSameGroup(ReplicaReport peer) throws IOException {
    GroupIdentity own = replica.membership().identity();
    GroupHistory theirs = GroupHistory.of(peer.identity());
    if (GroupHistory.of(own).relationTo(theirs).differs()) {
      throw groupMismatchError(peer.node());
    }
  }

  private void requireUsable(SnapshotHeader header, NodeId peer) throws IOException {
    if (!header.group().equals(config.group()) || !continuesSharedLog(header)) {
      throw groupMismatchError(peer);
    }
    // The log may begin right after the replica's own snapshot, so installing an older snapshot
    // would leave a gap.
    if (files.snapshots().found().stream().anyMatch(own -> own.slot() > header.slot())) {
      throw new IOException(
          "the snapshot of "
              + peer
              + " is older than that of "
              + config.node()
              + ". Choose another peer with --from");
    }
  }

  /**
   * Returns true if the snapshot is consistent with the log in the bucket, or if the group has no
   * bucket. This check is needed because an S3 replica's data directory does not record the group
   * id.
   */
  private boolean continuesSharedLog(SnapshotHeader header) throws IOException {
    Optional<SharedLog> log = QuorateStorage.sharedLog(config);
    // Skip the check if there is no shared log. If the replica has missed a backend switch, its log
    // has already been removed from the bucket.
    if (log.isEmpty()
        || LogSeal.generationOf(LogSeal.of(header.draft("peer"))) > replica.generation()) {
      return true;
    }
    Set<ChainHash> hashes = new LinkedHashSet<>();
    List<String> damage =
        log.get()
            .read(
                config.group(),
                entry -> {
                  hashes.add(entry.parentHash());
                  hashes.add(entry.hash());
                });
    if (!damage.isEmpty() && !hashes.contains(header.hash())) {
      throw new IOException(
          "cannot verify the snapshot against the log in the bucket: "
              + damage.getFirst()
              + ". Try again, or run 'quorate admin inspect --config FILE'");
    }
    // A fully compacted log has no entries to compare with the snapshot.
    return hashes.isEmpty() || hashes.contains(header.hash());
  }

  private IOException groupMismatchError(NodeId peer) {
    return new IOException(
        peer
            + " belongs to a different group than "
            + config.dataDirectory()
            + ". Correct quorate.members or quorate.data-dir");
  }

  private SnapshotRef save(SnapshotHeader header, LentSnapshot snapshot, BackupProgress progress)
      throws IOException {
    String checksum = HexFormat.of().formatHex(snapshot.sha256(), 0, Long.BYTES);
    String id = SnapshotRef.idOf(header.slot(), header.epoch(), config.node() + "-" + checksum);
    SnapshotRef draft = header.draft(id).completed(snapshot.sizeBytes(), snapshot.sha256());
    CheckedContent content =
        new CheckedContent(
            "the snapshot", snapshot, snapshot.sizeBytes(), snapshot.sha256(), progress);
    try {
      return files.snapshots().save(draft, content::transferTo);
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }
}
