// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.core.client.ExpectedHistory.Response;
import io.quorate.core.client.ReplicaConnector.Identity;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.GroupPast;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ExpectedHistoryTest {
  private static final GroupHistory ORIGINAL = GroupHistory.of(GroupIdentity.of(4));
  private static final Map<Character, GroupHistory> HISTORIES =
      Map.of(
          'A',
          ORIGINAL,
          'C',
          new GroupHistory(GroupIdentity.of(8), List.of(ORIGINAL.id())),
          'S',
          ORIGINAL.child(GroupIdentity.of(16)),
          'X',
          GroupHistory.of(GroupIdentity.of(12)),
          '?',
          GroupHistory.UNKNOWN);
  private static final List<NodeId> MEMBERS =
      List.of(NodeId.of("n1"), NodeId.of("n2"), NodeId.of("n3"));
  private static final Set<String> ADDRESSES = Set.of("n1:1", "n2:1", "n3:1");

  /**
   * Delivers one response per letter: A is the original history, C and S its children, X unrelated
   * and ? unknown. Lower case is a replica with another name, and a dot is an unreachable member.
   * With a plus sign at the end, the replicas have had all addresses. With a minus sign, they do
   * not know their ancestors yet.
   */
  private static void query(ExpectedHistory expected, String letters) {
    var past =
        new GroupPast(
            !letters.endsWith("-"), letters.endsWith("+") ? List.copyOf(ADDRESSES) : List.of());
    List<Response> responses = new ArrayList<>();
    for (int i = 0; i < MEMBERS.size(); i++) {
      char letter = letters.charAt(i);
      GroupHistory history = HISTORIES.get(Character.toUpperCase(letter));
      if (history != null) {
        NodeId member = MEMBERS.get(i);
        NodeId responder = Character.isLowerCase(letter) ? NodeId.of("other") : member;
        var found = new Identity(responder, history, Map.of(), Map.of(), past);
        responses.add(new Response(member, member + ":1", found));
        expected.update(responses, false);
      }
    }
    expected.update(responses, true);
    expected.checkReplaced(responses, ADDRESSES);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "no member reports an id,               ?, ??.,         ?, false",
    "the majority decides,                  ?, XAA,         A, false",
    "a minority is not enough,              ?, ..X,         ?, false",
    "nor are other names,                   ?, xxx,         ?, false",
    "the majority returns,                  ?, X.. XAA,     A, false",
    "the other members are down or gone,    ?, ..A+,        A, false",
    "another group has taken its addresses, ?, XAA+,        A, false",
    "an address is reused in an outage,     ?, AAA X..,     A, false",
    "all addresses are reused,              ?, AAA xxx,     A, false",
    "a majority has lost its disks,         ?, AAA XXA,     A, false",
    "the group is created again,            ?, AAA XX.,     A, true",
    "a restored group has no quorum yet,    ?, AAA XX.-,    A, false",
    "a forced recovery,                     ?, AAA C..,     C, false",
    "the old majority returns,              ?, AAA C.. .AA, C, false",
    "a new client sees both,                ?, CAA,         C, false",
    "a restored test system,                ?, AAA cAA,     A, false",
    "a restore with new names,              ?, AAA ccc,     C, false",
    "a second restore of one backup,        ?, CCC SS.,     S, false",
    "its first replica is not enough,       ?, CCC S..,     C, false",
    "a given id outweighs a majority,       A, XXA,         A, false",
    "a given id is wrong,                   A, XXX,         A, true",
    "a given id precedes a restore,         A, CCC,         C, false"
  })
  void remoteClient(String scenario, char given, String queries, char result, boolean lost) {
    var expected = ExpectedHistory.ofRemoteClient(ADDRESSES, HISTORIES.get(given).id());
    assertThat(expected.ready().isDone()).isEqualTo(given != '?');

    for (String letters : queries.split(" ", -1)) {
      query(expected, letters);
    }

    assertThat(expected.ready()).isDone();
    assertThat(expected.current()).as(scenario).isEqualTo(HISTORIES.get(result));
    assertThat(expected.lossReason() != null).as("gave up").isEqualTo(lost);
  }

  @Test
  void forgetsItsPositionWhenItFollowsARestore() {
    var expected = ExpectedHistory.ofRemoteClient(ADDRESSES, ORIGINAL.id());
    expected.onSeen(7);
    expected.onSeen(5);
    assertThat(expected.seenIndex()).isEqualTo(7);

    query(expected, "CCC");

    assertThat(expected.seenIndex()).isZero();
  }

  @Test
  void memberTrustsOnlyItsOwnHistory() {
    GroupHistory unknown = GroupHistory.UNKNOWN;
    GroupHistory[] local = {unknown};
    ExpectedHistory expected = ExpectedHistory.ofMember(() -> local[0]);
    query(expected, "AAA");
    assertThat(expected.excludes(ORIGINAL)).isTrue();

    local[0] = ORIGINAL;
    query(expected, "CCC");
    assertThat(expected.current()).isEqualTo(ORIGINAL);

    local[0] = unknown;
    assertThat(expected.current()).as("during a backend switch").isEqualTo(ORIGINAL);
  }
}
