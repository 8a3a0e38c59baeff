// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.lifecycle;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.GroupIdentity;
import java.util.List;

/**
 * The settings of a replica's configuration file that decide how it starts. They may be outdated.
 *
 * @param directory the path of the data directory, for messages
 * @param members the configured members in ascending order
 * @param joins whether an empty directory waits to be added to an existing group
 * @param groupId the value of {@code group-id}, which may be unknown
 * @param loopback whether all members are on loopback, so that a move needs no declaration
 */
public record StartupConfig(
    GroupId group,
    NodeId self,
    String directory,
    List<NodeId> members,
    boolean joins,
    BackendSpec backend,
    Bootstrap bootstrap,
    GroupIdentity groupId,
    boolean loopback) {
  /** Sorts the members. */
  public StartupConfig {
    members = members.stream().sorted().toList();
  }

  /** Creates the default configuration of a group on loopback. */
  public StartupConfig(
      GroupId group,
      NodeId self,
      String directory,
      List<NodeId> members,
      boolean joins,
      BackendSpec backend) {
    this(
        group,
        self,
        directory,
        members,
        joins,
        backend,
        Bootstrap.AUTO,
        GroupIdentity.UNKNOWN,
        true);
  }

  /** Returns the configured members other than this replica. */
  public List<NodeId> peers() {
    return members.stream().filter(node -> !node.equals(self)).toList();
  }

  /** Returns a copy with other members. */
  public StartupConfig withMembers(List<NodeId> changed) {
    return new StartupConfig(
        group, self, directory, changed, joins, backend, bootstrap, groupId, loopback);
  }

  /** Returns a copy with another value of {@link #joins}. */
  public StartupConfig withJoin(boolean changed) {
    return new StartupConfig(
        group, self, directory, members, changed, backend, bootstrap, groupId, loopback);
  }

  /** Returns a copy with another value of {@link #bootstrap}. */
  public StartupConfig withBootstrap(Bootstrap changed) {
    return new StartupConfig(
        group, self, directory, members, joins, backend, changed, groupId, loopback);
  }

  /** Returns a copy with another backend. */
  public StartupConfig withBackend(BackendSpec changed) {
    return new StartupConfig(
        group, self, directory, members, joins, changed, bootstrap, groupId, loopback);
  }

  /** Returns a copy with another value of {@link #groupId}. */
  public StartupConfig withGroupId(GroupIdentity changed) {
    return new StartupConfig(
        group, self, directory, members, joins, backend, bootstrap, changed, loopback);
  }
}
