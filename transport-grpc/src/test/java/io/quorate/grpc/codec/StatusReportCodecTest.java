// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.metrics.RoleHistory;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.core.protocol.RoleChange;
import io.quorate.grpc.EchoRequestHandler;
import io.quorate.node.config.Endpoint;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class StatusReportCodecTest {

  @Test
  void reportRoundTrips() {
    ReplicaReport report = new EchoRequestHandler().report();
    ReplicaReport back = StatusReportCodec.decode(StatusReportCodec.encode(report));
    assertThat(back).usingRecursiveComparison().isEqualTo(report);
  }

  @ParameterizedTest
  @EnumSource
  void everyRoleRoundTripsWithoutLeader(Role role) {
    ReplicaReport full = new EchoRequestHandler().report();
    ReplicaStatus status =
        new ReplicaStatus(NodeId.of("n1"), role, "phase", 1, null, "why", 0, 0, 0, 0, List.of());
    ReplicaReport report =
        new ReplicaReport(
            full.group(),
            "vsr",
            status,
            0,
            0,
            0,
            null,
            0,
            false,
            "no leader",
            new TreeMap<>(),
            List.of(
                new RoleHistory.Moment(5, new RoleChange(role, 1, NodeId.of("n2"), "because")),
                new RoleHistory.Moment(6, new RoleChange(role, 2, null, "why"))));
    ReplicaReport back = StatusReportCodec.decode(StatusReportCodec.encode(report));
    assertThat(back).isEqualTo(report);
  }

  @Test
  void addressesRoundTrip() {
    TreeMap<NodeId, Endpoint> members = new TreeMap<>();
    members.put(NodeId.of("a"), new Endpoint("::1", 1));
    members.put(NodeId.of("b"), new Endpoint("host.example", 65_535));
    assertThat(StatusReportCodec.decode(StatusReportCodec.encode(members))).isEqualTo(members);
  }
}
