// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.core.greeting.Admission;
import io.quorate.core.group.Configuration;
import java.util.List;
import org.junit.jupiter.api.Test;

class MembershipStateTest {
  @Test
  void recoveringReplicaAdoptsTheLineageOfTheGroupThatAddsIt() {
    NodeId self = NodeId.of("n2");
    Configuration members = Configuration.ofVoters(List.of(NodeId.of("n1"), self));
    long lineage = 77;

    MembershipState added =
        MembershipState.recovered(members)
            .afterAdmission(new Admission(5, Admission.Word.EXPECTED, lineage))
            .afterChange(self, 6, members);

    assertThat(added.isOtherLineage(new Admission(6, Admission.Word.MEMBER, lineage))).isFalse();
    assertThat(added.isOtherLineage(new Admission(6, Admission.Word.MEMBER, 0))).isTrue();
  }

  @Test
  void confirmationByAReplayingPeerDoesNotHideARemoval() {
    NodeId removed = NodeId.of("n1");
    NodeId added = NodeId.of("n3");
    Configuration first = Configuration.ofVoters(List.of(removed, NodeId.of("n2")));
    MembershipState replaying =
        MembershipState.initial(Configuration.UNKNOWN)
            .afterAdmission(new Admission(20, Admission.Word.MEMBER, 0))
            .afterChange(added, 5, first);

    MembershipState wiped =
        MembershipState.recovered(first).afterAdmission(replaying.admissionFor(removed, first));

    assertThat(wiped.resolveNonMemberClaim(new Admission(20, Admission.Word.STRANGER, 0), false))
        .isEqualTo(MembershipState.NonMemberOutcome.AHEAD);
    assertThat(wiped.resolveNonMemberClaim(new Admission(20, Admission.Word.STRANGER, 0), true))
        .isEqualTo(MembershipState.NonMemberOutcome.REMOVED);
  }
}
