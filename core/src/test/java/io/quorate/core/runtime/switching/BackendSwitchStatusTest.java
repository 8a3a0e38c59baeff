// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.switching;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.GroupView;
import io.quorate.core.identity.IdentityReport;
import io.quorate.core.identity.MemberDirectory;
import io.quorate.core.identity.Roster;
import io.quorate.core.runtime.switching.BackendSwitchStatus.Phase;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class BackendSwitchStatusTest {
  static BackendSwitchStatus status() {
    var roster =
        new Roster(
            new GroupView(5, Configuration.ofVoters(List.of(NodeId.of("n2")))),
            new TreeMap<>(Map.of(NodeId.of("n2"), new MemberDirectory(7, 6))));
    var report =
        new IdentityReport(
            NodeId.of("n2"),
            IdentityReport.Stage.OTHER,
            GroupHistory.of(GroupIdentity.of(100)).child(GroupIdentity.of(200)),
            7,
            8,
            9,
            roster,
            true,
            List.of("b:1"));
    return new BackendSwitchStatus(
        report, 1, new BackendSpec("raft", ""), Phase.ACTIVE, null, roster.members(), null, "");
  }

  @Test
  void encodesTheReportOfTheReplica() {
    assertThat(BackendSwitchStatus.decode(status().encode())).isEqualTo(status());
  }
}
