// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.switching;

import io.quorate.api.NodeId;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupView;
import io.quorate.core.group.Member;
import io.quorate.core.identity.Membership;
import io.quorate.core.lifecycle.DirectoryState;
import io.quorate.core.lifecycle.DirectoryState.Kind;
import io.quorate.core.lifecycle.StartupConfig;
import io.quorate.core.lifecycle.StartupPolicy;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.SmallFile;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The members with which a backend starts, according to the data directory and the configuration.
 *
 * @param stored the members file, which is {@code membership} unless the log is in an object store
 * @param voters the initial voters, which apply until the log changes them
 * @param contacts the configured nodes to connect to, in addition to the stored members
 */
public record InitialMembership(
    DirectoryState directory,
    Membership membership,
    Membership stored,
    List<NodeId> voters,
    List<NodeId> contacts) {
  /**
   * Loads the members without modifying the data directory.
   *
   * @param afterSwitch whether the process has already run a backend with this configuration
   * @throws StartRefusedException if the group may have been moved or copied
   */
  static InitialMembership load(
      StartupConfig config,
      StartupPolicy policy,
      BackendDirectoryManager directory,
      ReplicaEnvironment environment,
      boolean afterSwitch) {
    NodeId self = config.self();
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

    if (!remote) {
      if (config.joins() && snapshot == null) {
        stored.joinIfUnused();
      }
      // A replacement has already found its group at the listed addresses.
      boolean needsDeclaration = !afterSwitch && !config.loopback() && !stored.isReplacement();
      if (needsDeclaration && stored.isMovedBy(environment.listedAddresses(), config.joins())) {
        throw policy.undeclaredMove();
      }
      stored.setListedAddresses(environment.listedAddresses(), config.joins());
    }
    Kind kind;
    if (remote) {
      kind = snapshot == null ? Kind.EMPTY_CACHE : Kind.CACHE;
    } else if (file == null) {
      kind = Kind.UNTRACKED;
    } else if (stored.isNew() && snapshot == null && !directory.hadHardState()) {
      kind = Kind.EMPTY;
    } else {
      kind = stored.isMember() ? Kind.MEMBER : Kind.NON_MEMBER;
    }
    var state =
        new DirectoryState(
            kind, generation, new GroupView(stored.configurationSlot(), stored.configuration()));
    // With an object store, members register themselves in the bucket. The members file only
    // supplies the addresses that they had at the last backend switch.
    Membership membership = remote ? Membership.registered(self, startId) : stored;
    String location = remote ? StartupPolicy.describe(directory.backend()) : config.directory();
    membership.configure(config.groupId(), location, environment.tombstone());
    return new InitialMembership(
        state, membership, stored, policy.initialVoters(state), policy.contacts(state));
  }

  /** Returns the stored members, with the addresses that may be dialed. */
  public Configuration dialedMembers() {
    return stored.withoutRetiredAddresses(directory.members().configuration());
  }

  /**
   * Returns the members to ask about a backend switch. A later element overrides an earlier one.
   */
  public List<Member> possiblePeers(List<SnapshotRef> snapshots) {
    Configuration saved = membersOf(snapshots.isEmpty() ? null : snapshots.getLast());
    List<Member> all = new ArrayList<>(stored.withoutRetiredAddresses(saved).members());
    all.addAll(membership.lastKnownMembers());
    return all;
  }

  private static Configuration membersOf(@Nullable SnapshotRef snapshot) {
    return snapshot == null || snapshot.configuration().length == 0
        ? Configuration.UNKNOWN
        : Configuration.decode(snapshot.configuration());
  }
}
