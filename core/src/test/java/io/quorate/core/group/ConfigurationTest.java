// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.NodeId;
import io.quorate.core.check.InvariantViolation;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ConfigurationTest {
  private static final NodeId N1 = NodeId.of("n1");
  private static final NodeId N2 = NodeId.of("n2");
  private static final NodeId N3 = NodeId.of("n3");
  private static final NodeId N4 = NodeId.of("n4");
  private static final Configuration THREE = Configuration.ofVoters(List.of(N3, N1, N2));

  @Test
  void computesQuorumsForAllGroupSizes() {
    for (int size = 1; size <= 7; size++) {
      List<NodeId> voters =
          IntStream.rangeClosed(1, size).mapToObj(i -> NodeId.of("n" + i)).toList();
      Configuration configuration = Configuration.ofVoters(voters);
      int quorum = size / 2 + 1;
      assertThat(configuration.quorumHolds(v -> voters.indexOf(v) < quorum)).isTrue();
      assertThat(configuration.quorumHolds(v -> voters.indexOf(v) < quorum - 1)).isFalse();
      long reached = configuration.quorumReached(v -> (voters.indexOf(v) * 5 + 3) % 7);
      assertThat(configuration.quorumHolds(v -> (voters.indexOf(v) * 5 + 3) % 7 >= reached))
          .isTrue();
      assertThat(configuration.quorumHolds(v -> (voters.indexOf(v) * 5 + 3) % 7 > reached))
          .isFalse();
    }
  }

  /** Stored commands contain encoded configurations, and replicas compare those bytes. */
  @Test
  void addressKeepsItsStoredSpellingButMatchesOthers() {
    byte[] stored =
        MembershipChangeRules.firstStep(THREE, new MemberChange.Add(N4, "D:1", true)).encode();
    Configuration decoded = Configuration.decode(stored);

    assertThat(decoded.member(N4).address()).isEqualTo("D:1");
    assertThat(
            MembershipChangeRules.firstStep(decoded, new MemberChange.Add(N4, "d:1", false))
                .member(N4)
                .part())
        .isNotEqualTo(Part.LEARNER);
  }

  /** Joint consensus needs both the old and the new majority (Raft dissertation §4.3). */
  @Test
  void jointConsensusRequiresBothMajorities() {
    Configuration begun =
        MembershipChangeRules.firstStep(THREE, new MemberChange.Replace(N3, N4, "d:1"));
    assertThat(begun.voters()).containsExactly(N1, N2, N3);
    assertThat(MembershipChangeRules.next(begun, node -> false)).isNull();

    Configuration joint = MembershipChangeRules.next(begun, node -> true);
    assertThat(joint).isNotNull();
    assertThat(joint.isJoint()).isTrue();
    assertThat(joint.voters()).containsExactly(N1, N2, N3, N4);
    assertThat(joint.quorumHolds(List.of(N1, N3)::contains)).isFalse();
    assertThat(joint.quorumHolds(List.of(N1, N4)::contains)).isFalse();
    assertThat(joint.quorumHolds(List.of(N1, N3, N4)::contains)).isTrue();
    assertThat(joint.quorumHolds(List.of(N1, N2)::contains)).isTrue();
    assertThat(joint.quorumReached(node -> node.equals(N4) ? 9 : node.equals(N1) ? 7 : 5))
        .isEqualTo(5);

    assertThat(MembershipChangeRules.leaveJoint(joint).voters()).containsExactly(N1, N2, N4);
  }

  /**
   * Each step of a membership change must keep at least one current voter. Otherwise leadership
   * would be transferred endlessly between voters that are being removed.
   */
  @Test
  void eachStepRetainsAtLeastOneVoter() {
    Configuration two = Configuration.ofVoters(List.of(N1, N2));
    Configuration begun =
        MembershipChangeRules.firstStep(
            MembershipChangeRules.firstStep(two, new MemberChange.Replace(N1, N3, "c:1")),
            new MemberChange.Replace(N2, N4, "d:1"));
    Configuration joint = Objects.requireNonNull(MembershipChangeRules.next(begun, node -> true));
    assertThat(joint.staysVoter(N2)).isTrue();
    Configuration first = MembershipChangeRules.leaveJoint(joint);
    assertThat(first.voters()).containsExactly(N2, N3);
    Configuration last = Objects.requireNonNull(MembershipChangeRules.next(first, node -> true));
    assertThat(MembershipChangeRules.leaveJoint(last).voters()).containsExactly(N3, N4);
  }

  @Test
  void soleVoterIsRemovedAfterSuccessorIsPromoted() {
    Configuration one = Configuration.ofVoters(List.of(N1));
    MemberChange replace = new MemberChange.Replace(N1, N2, "b:1");
    assertThat(MembershipChangeRules.rejectionReason(one, replace, false, node -> true))
        .contains("a two-voter group", "--force");
    assertThat(MembershipChangeRules.steps(MembershipChangeRules.firstStep(one, replace)))
        .extracting(Configuration::voters)
        .containsExactly(List.of(N1), List.of(N1, N2), List.of(N2));
  }

  @Test
  void learnerHasNoVote() {
    Configuration with =
        MembershipChangeRules.firstStep(THREE, new MemberChange.Add(N4, "d:1", true));

    assertThat(with.has(N4)).isTrue();
    assertThat(with.isVoter(N4)).isFalse();
    assertThat(with.quorumHolds(List.of(N1, N4)::contains)).isFalse();
    assertThat(MembershipChangeRules.next(with, node -> true)).isNull();
  }

  @Test
  void unsafeChangesAreRejectedUnlessForced() {
    MemberChange replace = new MemberChange.Replace(N3, N4, "d:1");
    assertThat(
            MembershipChangeRules.rejectionReason(THREE, replace, false, node -> !node.equals(N3)))
        .isNull();
    MemberChange shrink = new MemberChange.Remove(N1);
    assertThat(
            MembershipChangeRules.rejectionReason(THREE, shrink, false, node -> !node.equals(N3)))
        .contains("n3 is not responding", "would lose its quorum");
    assertThat(MembershipChangeRules.rejectionReason(THREE, shrink, true, node -> !node.equals(N3)))
        .isNull();

    Configuration one = Configuration.ofVoters(List.of(N1));
    MemberChange second = new MemberChange.Add(N2, "b:1", false);
    assertThat(MembershipChangeRules.rejectionReason(one, second, false, node -> true))
        .contains("--force");
    assertThat(MembershipChangeRules.rejectionReason(one, second, true, node -> true)).isNull();
    assertThat(
            MembershipChangeRules.rejectionReason(
                one, new MemberChange.Remove(N1), true, node -> true))
        .contains("the last voter");

    Configuration begun = MembershipChangeRules.firstStep(THREE, replace);
    MemberChange other = new MemberChange.Remove(N1);
    assertThat(MembershipChangeRules.rejectionReason(begun, other, false, node -> true))
        .startsWith("n4 is still joining. Wait");
    MemberChange back = new MemberChange.Remove(N4);
    assertThat(MembershipChangeRules.rejectionReason(begun, back, false, node -> true)).isNull();
    assertThat(MembershipChangeRules.firstStep(begun, back)).isEqualTo(THREE);
    assertThat(
            MembershipChangeRules.rejectionReason(
                THREE, new MemberChange.Remove(N4), true, node -> true))
        .isEqualTo("n4 is not a member (members: n1, n2, n3)");
  }

  @Test
  void encodingRoundTripsAndRejectsMalformedInput() {
    Configuration begun =
        MembershipChangeRules.firstStep(THREE, new MemberChange.Replace(N3, N4, "d:1"));
    assertThat(THREE.encode()).startsWith(1, 3, 0, 0, 0, 2, 'n', '1').hasSize(14);
    for (Configuration each : List.of(THREE, begun, begun.from(1_000_000))) {
      assertThat(Configuration.decode(each.encode())).isEqualTo(each);
    }
    for (MemberChange change :
        List.of(
            new MemberChange.Replace(N3, N4, "d:1"),
            new MemberChange.Add(N4, "d:1", true),
            new MemberChange.Add(N4, "d:1", false),
            new MemberChange.Remove(N4),
            new MemberChange.Move(N1, "a:2"))) {
      ChangeRequest request = new ChangeRequest(change, begun, true);
      assertThat(ChangeRequest.decode(request.encode())).isEqualTo(request);
    }
    byte[] cut = new ChangeRequest(new MemberChange.Remove(N4), null, true).encode();
    assertThatThrownBy(() -> ChangeRequest.decode(Arrays.copyOf(cut, 4)))
        .hasMessage("malformed membership change request");
    byte[] later = THREE.encode();
    later[0] = 4;
    assertThatThrownBy(() -> Configuration.decode(later)).isInstanceOf(InvariantViolation.class);
  }
}
