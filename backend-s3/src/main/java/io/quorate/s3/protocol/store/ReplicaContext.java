// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.store;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.protocol.Seat;
import io.quorate.s3.S3Config;
import io.quorate.s3.layout.LeaderId;
import io.quorate.s3.layout.ObjectKeys;
import java.util.List;
import java.util.UUID;
import java.util.random.RandomGenerator;

/**
 * A replica's identity and the location of its group's objects.
 *
 * @param members the configured members; the {@code MembershipView} has the actual membership
 * @param address the address that peers connect to, or empty if the replica does not register
 * @param runId a random ID generated at each start, so that an earlier process of this node counts
 *     as a different writer
 */
public record ReplicaContext(
    NodeId self,
    List<NodeId> members,
    String address,
    GroupId group,
    S3Config config,
    ObjectKeys keys,
    UUID runId,
    RandomGenerator random) {

  /** Creates the context for a starting replica, with a new run ID. */
  public static ReplicaContext of(Seat seat, S3Config config) {
    return new ReplicaContext(
        seat.self(),
        seat.members(),
        seat.address(),
        seat.group(),
        config,
        new ObjectKeys(config.prefix(), seat.group()),
        randomId(seat.random()),
        seat.random());
  }

  /** Returns a new random 128-bit ID. */
  public UUID randomId() {
    return randomId(random);
  }

  private static UUID randomId(RandomGenerator random) {
    return new UUID(random.nextLong(), random.nextLong());
  }

  /** Returns the ID that the root manifest records when this process is the leader. */
  public LeaderId leaderId() {
    return new LeaderId(self, runId);
  }

  /** Returns a random delay from 1 to {@code bound} nanoseconds. */
  public long jitterNanos(long bound) {
    return 1 + Math.floorMod(random.nextLong(), Math.max(1, bound));
  }
}
