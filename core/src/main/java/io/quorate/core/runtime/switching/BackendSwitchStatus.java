// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.switching;

import io.quorate.api.NodeId;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.LogSeal;
import io.quorate.core.identity.IdentityReport;
import io.quorate.core.identity.PeerSurvey;
import io.quorate.core.identity.Tombstone;
import io.quorate.core.lifecycle.StartupConfig;
import io.quorate.core.log.ByteReader;
import io.quorate.core.log.ByteWriter;
import io.quorate.core.log.SnapshotRef;
import java.util.Collection;
import java.util.Comparator;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The backend of one replica, and its progress in a backend switch.
 *
 * @param report the replica's ids, and what it knows of the members
 * @param generation the generation of {@code backend}, which changes when the replica switches
 * @param seal the most recent seal that the replica knows, or null if there is none
 * @param members the committed membership, or {@link Configuration#UNKNOWN} while no backend runs
 * @param snapshot the replica's newest snapshot, or null if it has none
 * @param problem the error from the last attempt at the current step, or an empty string
 */
public record BackendSwitchStatus(
    IdentityReport report,
    int generation,
    BackendSpec backend,
    Phase phase,
    @Nullable LogSeal seal,
    Configuration members,
    @Nullable SnapshotRef snapshot,
    String problem) {

  /** The steps of a switch on one replica. The ordinals are part of the wire format. */
  public enum Phase {
    /** No switch is in progress. */
    ACTIVE("active"),

    /** The replica missed the seal, and is downloading a snapshot from a peer. */
    DOWNLOADING("downloading a snapshot"),

    /** The replica has applied the seal, and is comparing its command results with its peers. */
    VERIFYING("verifying the state"),

    /** The replica is writing the snapshot from which the new backend starts. */
    SAVING("writing the snapshot"),

    /** The snapshot is durable, and the new log is being created. */
    CREATING("creating the new log"),

    /** The new backend is running, but this replica has not applied any of its entries yet. */
    STARTING("waiting for the new leader"),

    /** The new backend is serving clients, and the leader is deleting the old log. */
    CLEANING("deleting the old log");

    private final String description;

    Phase(String description) {
      this.description = description;
    }

    /** Returns the text that is shown to operators. */
    public String description() {
      return description;
    }
  }

  /** Returns the status with the latest backend, or null if no current history has switched. */
  public static @Nullable BackendSwitchStatus latestSwitch(Collection<BackendSwitchStatus> peers) {
    return peers.stream()
        .filter(peer -> peer.seal != null && !peer.isSupersededBy(peers))
        .max(Comparator.comparingInt(BackendSwitchStatus::generation))
        .orElse(null);
  }

  /**
   * Returns the responses of a replica's configured peers as a survey.
   *
   * @param listed the addresses in its configuration file
   */
  public static PeerSurvey survey(
      StartupConfig config,
      SortedMap<NodeId, String> listed,
      SortedMap<NodeId, BackendSwitchStatus> peers,
      Tombstone destroyed) {
    SortedMap<NodeId, String> others = new TreeMap<>(listed);
    others.remove(config.self());
    SortedMap<NodeId, IdentityReport> reports = new TreeMap<>();
    peers.forEach((name, peer) -> reports.put(name, peer.report));
    return new PeerSurvey(others, reports, config.groupId(), destroyed);
  }

  /** Returns the group id, which may be unknown. */
  public GroupIdentity identity() {
    return report.history().id();
  }

  boolean isSupersededBy(Collection<BackendSwitchStatus> peers) {
    return peers.stream().anyMatch(peer -> peer.report.history().ancestors().contains(identity()));
  }

  /** Encodes this status. */
  public byte[] encode() {
    ByteWriter out = new ByteWriter();
    report.writeTo(out);
    backend.writeTo(out.putInt(generation));
    out.putByte(phase.ordinal()).putFlag(seal != null);
    if (seal != null) {
      out.putBytes(seal.encode());
    }
    members.writeTo(out);
    out.putFlag(snapshot != null);
    if (snapshot != null) {
      snapshot.writeTo(out);
    }
    return out.putText(problem).toBytes();
  }

  /**
   * Decodes the result of {@link #encode}.
   *
   * @throws IllegalArgumentException if the input is malformed
   */
  public static BackendSwitchStatus decode(byte[] bytes) {
    ByteReader<IllegalArgumentException> in = ByteReader.of(bytes, "the switch status");
    return new BackendSwitchStatus(
        IdentityReport.readFrom(in),
        in.getInt(),
        BackendSpec.readFrom(in),
        in.getEnum(Phase.values()),
        in.getFlag() ? LogSeal.decode(in.getBytes()) : null,
        Configuration.readFrom(in),
        in.getFlag() ? SnapshotRef.readFrom(in) : null,
        in.getText());
  }
}
