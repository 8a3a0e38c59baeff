// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.core.client.ExpectedHistory.Response;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupIdentity;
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
          'X',
          GroupHistory.of(GroupIdentity.of(12)),
          '?',
          GroupHistory.UNKNOWN);
  private static final List<NodeId> MEMBERS =
      List.of(NodeId.of("n1"), NodeId.of("n2"), NodeId.of("n3"));

  /**
   * Delivers one response per letter: A is the original history, C its child, X unrelated and ?
   * unknown. Lower case is a replica with another name, and a dot is an unreachable member.
   */
  private static void query(ExpectedHistory expected, String letters) {
    List<Response> responses = new ArrayList<>();
    for (int i = 0; i < letters.length(); i++) {
      char letter = letters.charAt(i);
      GroupHistory history = HISTORIES.get(Character.toUpperCase(letter));
      if (history != null) {
        NodeId responder = Character.isLowerCase(letter) ? NodeId.of("other") : MEMBERS.get(i);
        responses.add(new Response(MEMBERS.get(i), responder, history));
        expected.update(responses, false);
      }
    }
    expected.update(responses, true);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "no member reports an id,            ??.,         -",
    "the majority decides,               XAA,         A",
    "the expected name decides,          xA.,         A",
    "a minority is outvoted later,       X.. XAA,     A",
    "an address is reused in an outage,  AAA X..,     A",
    "all addresses are reused,           AAA xxx,     A",
    "a majority has lost its disks,      AAA XXA,     A",
    "the group is created again,         AAA XX.,     X",
    "the same behind a load balancer,    aaa xxx,     X",
    "a forced recovery,                  AAA C..,     C",
    "the old majority returns,           AAA C.. .AA, C",
    "a new client sees both,             CAA,         C",
    "a restored test system,             AAA cAA,     A",
    "a restore with new names,           AAA ccc,     C"
  })
  void remoteClient(String scenario, String queries, char result) {
    ExpectedHistory expected = ExpectedHistory.ofRemoteClient(Set.copyOf(MEMBERS));
    assertThat(expected.ready()).isNotDone();

    for (String letters : queries.split(" ", -1)) {
      query(expected, letters);
    }

    assertThat(expected.ready()).isDone();
    assertThat(expected.current()).as(scenario).isEqualTo(HISTORIES.get(result));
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
