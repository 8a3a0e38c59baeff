// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the order in which a client searches for the leader. */
final class ClientRouterTest {
  @Test
  void triesEachOfTwoFollowersOnceBeforeALeaderThatFailedOnce() {
    assertThat(detour(3)).doesNotHaveDuplicates();
  }

  @Test
  void triesEachOfFourFollowersOnceBeforeALeaderThatFailedOnce() {
    assertThat(detour(5)).doesNotHaveDuplicates();
  }

  /** Returns the followers that are tried after the last replica, which leads, has failed once. */
  private static List<NodeId> detour(int size) {
    List<NodeId> nodes = IntStream.rangeClosed(1, size).mapToObj(i -> NodeId.of("n" + i)).toList();
    NodeId leader = nodes.getLast();
    ClientRouter router =
        new ClientRouter(
            new FakeReplicas(nodes.stream().map(NodeId::value).toArray(String[]::new)),
            new Random(1),
            1,
            node -> {});
    router.failOver(router.leader(), leader);
    router.failOver(leader, null);
    List<NodeId> tried = new ArrayList<>();
    while (!router.leader().equals(leader) && tried.size() < 50) {
      tried.add(router.leader());
      router.failOver(router.leader(), leader);
    }
    return tried;
  }
}
