// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.api.NodeId;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.runtime.switching.BackendSwitchRequest.Marker;
import io.quorate.node.client.Responses;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Verifies that replicas use the same object store: one writes a random object, and the others read
 * it. Equal settings do not prove this, because a path or host name may be local to each machine.
 */
final class SharedStoreCheck {
  private SharedStoreCheck() {}

  /** Sends a request to one replica, and waits for the response. */
  interface Sender {
    Responses<NodeId, String> send(NodeId node, Marker request) throws InterruptedException;
  }

  /** Returns the problem of each replica that fails the check. */
  static SortedMap<NodeId, String> run(List<NodeId> replicas, BackendSpec target, Sender sender)
      throws InterruptedException {
    SortedMap<NodeId, String> problems = new TreeMap<>();
    UUID id = UUID.randomUUID();
    NodeId writer = null;
    for (NodeId node : replicas) {
      Marker.Action action = writer == null ? Marker.Action.WRITE : Marker.Action.READ;
      var response = sender.send(node, new Marker(target, id, action));
      Throwable failure = response.failures().get(node);
      String problem = response.results().getOrDefault(node, "");
      if (failure != null) {
        problems.put(node, String.valueOf(failure.getMessage()));
      } else if (!problem.isEmpty()) {
        problems.put(node, describe(writer, problem));
      } else if (writer == null) {
        writer = node;
      }
    }
    if (writer != null) {
      var _ = sender.send(writer, new Marker(target, id, Marker.Action.DELETE));
    }
    return problems;
  }

  private static String describe(@Nullable NodeId writer, String error) {
    return writer == null
        ? "cannot write a test object: " + error
        : "cannot read the test object that "
            + writer
            + " wrote: "
            + error
            + ". Configure a bucket or directory that all replicas share";
  }
}
