// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.switching;

import io.quorate.api.NodeId;
import io.quorate.core.group.GroupView;
import io.quorate.core.group.peers.Membership;
import io.quorate.core.lifecycle.DirectoryState;
import io.quorate.core.lifecycle.DirectoryState.Kind;
import io.quorate.core.lifecycle.StartupPolicy;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.SmallFile;
import java.util.List;

/**
 * The members with which a backend starts, according to the data directory and the configuration.
 *
 * @param voters the initial voters, which apply until the log changes them
 * @param contacts the configured nodes to connect to, in addition to the stored members
 */
public record InitialMembership(
    DirectoryState directory, Membership membership, List<NodeId> voters, List<NodeId> contacts) {
  /** Loads the members without modifying the data directory. */
  static InitialMembership load(
      NodeId self,
      StartupPolicy policy,
      BackendDirectoryManager directory,
      ReplicaEnvironment environment) {
    int generation = directory.generation();
    boolean remote = environment.usesObjectStore(directory.backend());
    long startId = environment.newStartId(generation);
    SmallFile file = environment.membersFile();
    SnapshotRef snapshot = directory.newestSnapshot();
    List<NodeId> defaults =
        remote || snapshot == null
            ? policy.defaultMembers(generation)
            : policy.defaultMembers(generation, snapshot);
    Membership stored =
        file == null || (remote && generation == 0)
            ? Membership.unknown(self, startId)
            : Membership.read(file, self, defaults, startId);
    if (generation > 0) {
      stored.markSwitched();
    }
    Kind kind;
    if (remote) {
      kind = snapshot == null ? Kind.EMPTY_CACHE : Kind.CACHE;
    } else if (file == null) {
      kind = Kind.UNTRACKED;
    } else if (stored.isNew()) {
      kind = Kind.EMPTY;
    } else {
      kind = stored.isMember() ? Kind.MEMBER : Kind.NON_MEMBER;
    }
    var state =
        new DirectoryState(
            kind, generation, new GroupView(stored.configurationSlot(), stored.configuration()));
    // With an object store, members register themselves in the bucket. The members file only
    // supplies the addresses that they had at the last backend switch.
    return new InitialMembership(
        state,
        remote ? Membership.registered(self, startId) : stored,
        policy.initialVoters(state),
        policy.contacts(state));
  }
}
