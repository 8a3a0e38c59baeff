// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import io.quorate.api.NodeId;
import io.quorate.core.group.BackendSpec;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The configuration file on one machine, which may be outdated.
 *
 * @param members the address of each listed member
 * @param history the number of the history for which the operator wrote the file
 */
record ConfigFile(
    SortedMap<NodeId, String> members, boolean joins, BackendSpec backend, int history) {
  List<NodeId> names() {
    return List.copyOf(members.keySet());
  }

  /** Returns the file for a replica that is started with {@code --join}. */
  ConfigFile joining(NodeId name, String address) {
    SortedMap<NodeId, String> all = new TreeMap<>(members);
    all.put(name, address);
    return new ConfigFile(all, true, backend, history);
  }
}
