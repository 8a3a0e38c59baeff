// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.codec;

import io.quorate.api.GroupId;
import io.quorate.api.HostedGroup;
import io.quorate.api.NodeId;
import io.quorate.grpc.proto.GroupsReply;
import java.util.List;
import java.util.Optional;

/** Converts the list of a host's groups to and from its protobuf form. */
public final class HostedGroupCodec {
  /** Keeps the response small if thousands of groups report a long reason. */
  private static final int HEALTH_CHARS_MAX = 600;

  private HostedGroupCodec() {}

  /** Encodes the status of one group. */
  public static GroupsReply.Group encode(HostedGroup status) {
    String health = status.health();
    return GroupsReply.Group.newBuilder()
        .setGroup(status.group().value())
        .setNode(status.node().value())
        .setBackend(status.backend())
        .setRole(StatusReportCodec.encode(status.role()))
        .setLeader(status.leader().map(NodeId::value).orElse(""))
        .setAppliedIndex(status.appliedIndex())
        .setHealthy(status.healthy())
        .setHealth(
            health.length() > HEALTH_CHARS_MAX
                ? health.substring(0, HEALTH_CHARS_MAX) + "..."
                : health)
        .build();
  }

  /** Decodes a response. Throws {@link IllegalArgumentException} if it is malformed. */
  public static List<HostedGroup> decode(GroupsReply reply) {
    return reply.getGroupsList().stream().map(HostedGroupCodec::decode).toList();
  }

  private static HostedGroup decode(GroupsReply.Group status) {
    return new HostedGroup(
        GroupId.of(status.getGroup()),
        NodeId.of(status.getNode()),
        status.getBackend(),
        StatusReportCodec.decode(status.getRole()),
        Optional.of(status.getLeader()).filter(name -> !name.isEmpty()).map(NodeId::of),
        status.getAppliedIndex(),
        status.getHealthy(),
        status.getHealth());
  }
}
