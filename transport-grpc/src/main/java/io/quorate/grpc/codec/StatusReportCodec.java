// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.codec;

import com.google.protobuf.ByteString;
import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.metrics.RoleHistory;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.core.protocol.RoleChange;
import io.quorate.core.protocol.ServingReport;
import io.quorate.core.protocol.ServingState;
import io.quorate.grpc.proto.CoreStatus;
import io.quorate.grpc.proto.Member;
import io.quorate.grpc.proto.Snapshot;
import io.quorate.grpc.proto.StatusReply;
import io.quorate.node.config.Endpoint;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Converts status reports and member addresses to and from protobuf messages. */
public final class StatusReportCodec {
  private StatusReportCodec() {}

  /** Encodes a report. */
  public static StatusReply encode(ReplicaReport report) {
    StatusReply.Builder reply =
        StatusReply.newBuilder()
            .setGroup(report.group().value())
            .setBackend(report.backend())
            .setCore(encode(report.protocol()))
            .setAppliedSlot(report.appliedSlot())
            .setAppliedIndex(report.appliedIndex())
            .setLogBytes(report.logBytes())
            .setSessions(report.sessions())
            .setHealthy(report.healthy())
            .setHealth(report.health())
            .putAllCounters(report.counters());
    report.roles().forEach(moment -> reply.addRoles(encode(moment)));
    SnapshotRef snapshot = report.snapshot();
    if (snapshot != null) {
      reply.setSnapshot(encode(snapshot));
    }
    return reply.build();
  }

  /**
   * Decodes a report.
   *
   * @throws IllegalArgumentException if it contains an invalid name
   */
  public static ReplicaReport decode(StatusReply reply) {
    return new ReplicaReport(
        GroupId.of(reply.getGroup()),
        reply.getBackend(),
        decode(reply.getCore()),
        reply.getAppliedSlot(),
        reply.getAppliedIndex(),
        reply.getLogBytes(),
        reply.hasSnapshot() ? decode(reply.getSnapshot()) : null,
        reply.getSessions(),
        reply.getHealthy(),
        reply.getHealth(),
        Collections.unmodifiableSortedMap(new TreeMap<>(reply.getCountersMap())),
        reply.getRolesList().stream().map(StatusReportCodec::decode).toList());
  }

  private static StatusReply.PastRole encode(RoleHistory.Moment moment) {
    RoleChange change = moment.change();
    NodeId leader = change.leader();
    return StatusReply.PastRole.newBuilder()
        .setWallMillis(moment.wallMillis())
        .setRole(encode(change.role()))
        .setEpoch(change.epoch())
        .setLeader(leader == null ? "" : leader.value())
        .setReason(change.reason())
        .build();
  }

  private static RoleHistory.Moment decode(StatusReply.PastRole past) {
    return new RoleHistory.Moment(
        past.getWallMillis(),
        new RoleChange(
            decode(past.getRole()),
            past.getEpoch(),
            parseLeader(past.getLeader()),
            past.getReason()));
  }

  /** Encodes member addresses. */
  public static List<Member> encode(SortedMap<NodeId, Endpoint> members) {
    List<Member> encoded = new ArrayList<>();
    for (Map.Entry<NodeId, Endpoint> member : members.entrySet()) {
      encoded.add(
          Member.newBuilder()
              .setNode(member.getKey().value())
              .setHost(member.getValue().host())
              .setPort(member.getValue().port())
              .build());
    }
    return encoded;
  }

  /**
   * Decodes member addresses.
   *
   * @throws IllegalArgumentException if a name or address is invalid
   */
  public static SortedMap<NodeId, Endpoint> decode(List<Member> members) {
    SortedMap<NodeId, Endpoint> decoded = new TreeMap<>();
    for (Member member : members) {
      decoded.put(NodeId.of(member.getNode()), new Endpoint(member.getHost(), member.getPort()));
    }
    return Collections.unmodifiableSortedMap(decoded);
  }

  private static CoreStatus encode(ReplicaStatus status) {
    NodeId leader = status.leader();
    CoreStatus.Builder core =
        CoreStatus.newBuilder()
            .setSelf(status.self().value())
            .setRole(encode(status.role()))
            .setPhase(status.phase())
            .setEpoch(status.epoch())
            .setLeader(leader == null ? "" : leader.value())
            .setRoleReason(status.roleReason())
            .setFirstSlot(status.firstSlot())
            .setLastSlot(status.lastSlot())
            .setDurableSlot(status.durableSlot())
            .setCommitSlot(status.commitSlot())
            .putAllDetails(status.details());
    for (ReplicaStatus.Peer peer : status.peers()) {
      var encoded =
          CoreStatus.Peer.newBuilder()
              .setNode(peer.node().value())
              .setMode(peer.mode())
              .setMatchSlot(peer.matchSlot())
              .setSilentNanos(peer.silentNanos())
              .setSnapshotBytes(peer.snapshotBytes());
      ServingReport serving = peer.serving();
      if (serving != null) {
        encoded.setServingState(serving.state().word()).setAppliedSlot(serving.slot());
      }
      core.addPeers(encoded);
    }
    return core.build();
  }

  private static @Nullable ServingReport decodeServing(CoreStatus.Peer peer) {
    for (ServingState state : ServingState.values()) {
      if (state.word().equals(peer.getServingState())) {
        return new ServingReport(state, peer.getAppliedSlot());
      }
    }
    return null;
  }

  private static ReplicaStatus decode(CoreStatus core) {
    List<ReplicaStatus.Peer> peers = new ArrayList<>();
    for (CoreStatus.Peer peer : core.getPeersList()) {
      peers.add(
          new ReplicaStatus.Peer(
              NodeId.of(peer.getNode()),
              peer.getMode(),
              peer.getMatchSlot(),
              peer.getSilentNanos(),
              peer.getSnapshotBytes(),
              decodeServing(peer)));
    }
    return new ReplicaStatus(
        NodeId.of(core.getSelf()),
        decode(core.getRole()),
        core.getPhase(),
        core.getEpoch(),
        parseLeader(core.getLeader()),
        core.getRoleReason(),
        core.getFirstSlot(),
        core.getLastSlot(),
        core.getDurableSlot(),
        core.getCommitSlot(),
        List.copyOf(peers),
        Collections.unmodifiableSortedMap(new TreeMap<>(core.getDetailsMap())));
  }

  private static @Nullable NodeId parseLeader(String name) {
    return name.isEmpty() ? null : NodeId.of(name);
  }

  static CoreStatus.Role encode(Role role) {
    return CoreStatus.Role.valueOf(role.name());
  }

  static Role decode(CoreStatus.Role role) {
    return Role.valueOf(role.name());
  }

  private static Snapshot encode(SnapshotRef snapshot) {
    byte[] hash = new byte[ChainHash.BYTES];
    snapshot.hash().write(hash, 0);
    return Snapshot.newBuilder()
        .setId(snapshot.id())
        .setSlot(snapshot.slot())
        .setEpoch(snapshot.epoch())
        .setHash(ByteString.copyFrom(hash))
        .setLastIndex(snapshot.lastIndex())
        .setTimeFloorNanos(snapshot.timeFloorNanos())
        .setConfiguration(ByteString.copyFrom(snapshot.configuration()))
        .setSizeBytes(snapshot.sizeBytes())
        .setSha256(ByteString.copyFrom(snapshot.sha256()))
        .build();
  }

  private static SnapshotRef decode(Snapshot snapshot) {
    byte[] hash = snapshot.getHash().toByteArray();
    return new SnapshotRef(
        snapshot.getId(),
        snapshot.getSlot(),
        snapshot.getEpoch(),
        hash.length == ChainHash.BYTES ? ChainHash.read(hash, 0) : ChainHash.ROOT,
        snapshot.getLastIndex(),
        snapshot.getTimeFloorNanos(),
        snapshot.getConfiguration().toByteArray(),
        snapshot.getSizeBytes(),
        snapshot.getSha256().toByteArray());
  }
}
