// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import io.quorate.api.NodeId;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.GroupIdentity;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The configuration file on one machine, which may be outdated.
 *
 * @param members the address of each listed member
 * @param history the number of the history for which the operator wrote the file
 * @param groupId the value of {@code group-id}, which may be unknown
 */
record ConfigFile(
    SortedMap<NodeId, String> members,
    boolean joins,
    BackendSpec backend,
    int history,
    GroupIdentity groupId) {
  ConfigFile(SortedMap<NodeId, String> members, boolean joins, BackendSpec backend, int history) {
    this(members, joins, backend, history, GroupIdentity.UNKNOWN);
  }

  List<NodeId> names() {
    return List.copyOf(members.keySet());
  }

  /** Returns the file for a replica that is started with {@code --join}. */
  ConfigFile joining(NodeId name, String address) {
    SortedMap<NodeId, String> all = new TreeMap<>(members);
    all.put(name, address);
    return new ConfigFile(all, true, backend, history, groupId);
  }

  ConfigFile withBackend(BackendSpec changed) {
    return new ConfigFile(members, joins, changed, history, groupId);
  }

  ConfigFile withGroupId(GroupIdentity changed) {
    return new ConfigFile(members, joins, backend, history, changed);
  }
}
