// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.lifecycle;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.group.BackendSpec;
import java.util.List;

/**
 * The settings of a replica's configuration file that decide how it starts. They may be outdated.
 *
 * @param directory the path of the data directory, for messages
 * @param members the configured members in ascending order
 * @param joins whether an empty directory waits to be added to an existing group
 */
public record StartupConfig(
    GroupId group,
    NodeId self,
    String directory,
    List<NodeId> members,
    boolean joins,
    BackendSpec backend,
    Bootstrap bootstrap) {
  /** Sorts the members. */
  public StartupConfig {
    members = members.stream().sorted().toList();
  }

  /** Creates a configuration with {@link Bootstrap#AUTO}. */
  public StartupConfig(
      GroupId group,
      NodeId self,
      String directory,
      List<NodeId> members,
      boolean joins,
      BackendSpec backend) {
    this(group, self, directory, members, joins, backend, Bootstrap.AUTO);
  }

  /** Returns the configured members other than this replica. */
  public List<NodeId> peers() {
    return members.stream().filter(node -> !node.equals(self)).toList();
  }

  /** Returns a copy with other members. */
  public StartupConfig withMembers(List<NodeId> changed) {
    return new StartupConfig(group, self, directory, changed, joins, backend, bootstrap);
  }

  /** Returns a copy with another value of {@link #joins}. */
  public StartupConfig withJoin(boolean changed) {
    return new StartupConfig(group, self, directory, members, changed, backend, bootstrap);
  }

  /** Returns a copy with another value of {@link #bootstrap}. */
  public StartupConfig withBootstrap(Bootstrap changed) {
    return new StartupConfig(group, self, directory, members, joins, backend, changed);
  }

  /** Returns a copy with another backend. */
  public StartupConfig withBackend(BackendSpec changed) {
    return new StartupConfig(group, self, directory, members, joins, changed, bootstrap);
  }
}
