// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.runtime.switching.BackendSwitchRequest;
import io.quorate.node.client.Responses;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class SharedStoreCheckTest {
  private static final NodeId N1 = NodeId.of("n1");
  private static final NodeId N2 = NodeId.of("n2");
  private static final NodeId N3 = NodeId.of("n3");

  private final Set<UUID> shared = new HashSet<>();

  @Test
  void sharedStorePassesAndIsLeftEmpty() throws InterruptedException {
    assertThat(check(Map.of(N1, shared, N2, shared, N3, shared))).isEmpty();
    assertThat(shared).isEmpty();
  }

  @Test
  void reportsAnUnreachableReplicaAndASeparateStore() throws InterruptedException {
    Map<NodeId, String> problems = check(Map.of(N2, shared, N3, new HashSet<>()));

    assertThat(problems).containsOnlyKeys(N1, N3);
    assertThat(problems.get(N3)).contains("the test object that n2 wrote");
    assertThat(shared).isEmpty();
  }

  /** Runs the check. A replica without a store is unreachable. */
  private static Map<NodeId, String> check(Map<NodeId, Set<UUID>> stores)
      throws InterruptedException {
    return SharedStoreCheck.run(
        List.of(N1, N2, N3),
        new BackendSpec("s3", ""),
        (node, request) -> {
          assertThat(BackendSwitchRequest.decode(request.encode())).isEqualTo(request);
          Set<UUID> store = stores.get(node);
          if (store == null) {
            return new Responses<>(
                new TreeMap<>(), new TreeMap<>(Map.of(node, new IOException("no connection"))));
          }
          boolean succeeded =
              switch (request.action()) {
                case WRITE -> store.add(request.id());
                case READ -> store.contains(request.id());
                case DELETE -> store.remove(request.id());
              };
          return new Responses<>(
              new TreeMap<>(Map.of(node, succeeded ? "" : "missing")), new TreeMap<>());
        });
  }
}
