// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.protocol;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.check.Check;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * The parameters with which a {@code ReplicaCore} is created: the replica's identity and the
 * initial membership.
 *
 * @param members the members in ascending order, used until the log has a configuration; empty if
 *     this replica joins an existing group
 * @param address the advertised host and port, or empty if unknown
 * @param random a seeded generator, which is the only randomness that the core may use
 */
public record Seat(
    GroupId group, NodeId self, List<NodeId> members, String address, RandomGenerator random) {

  /** Checks that the members are sorted, so that all replicas see the same order. */
  public Seat {
    Check.that(
        members.stream().sorted().toList().equals(members),
        "members must be in ascending order: %s",
        members,
        0);
  }
}
