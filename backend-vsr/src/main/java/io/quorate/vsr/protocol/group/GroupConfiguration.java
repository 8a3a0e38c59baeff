// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol.group;

import io.quorate.api.NodeId;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupView;
import io.quorate.core.group.Member;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.ToLongFunction;

/**
 * The configuration (VRR §4): the members, sorted by name, and their quorums. Each set of voters
 * (an epoch in VRR §7) has its own range of view-numbers, which starts at the next multiple of one
 * million. Views are therefore ordered across configurations, and each view belongs to exactly one
 * set of voters.
 */
public final class GroupConfiguration {
  /**
   * The number of view-numbers reserved for each set of voters. The protocol assumes that no set of
   * voters goes through this many views.
   */
  private static final long VIEW_RANGE_SIZE = 1_000_000;

  private static final Quorums PLACEHOLDER_QUORUMS = new Quorums(1, 1, 1);

  private final NodeId self;
  private final IntFunction<Quorums> quorumsOf;
  private Configuration configuration = Configuration.UNKNOWN;
  private List<NodeId> members = List.of();
  private List<NodeId> others = List.of();
  private List<NodeId> otherVoters = List.of();
  private Quorums quorums = PLACEHOLDER_QUORUMS;

  /**
   * Creates a replica's local view of the group membership.
   *
   * @param quorumsOf returns the quorum sizes for a number of voters, or throws {@link
   *     IllegalArgumentException} if the settings are invalid for that number
   */
  public GroupConfiguration(
      NodeId self, Configuration initialMembers, IntFunction<Quorums> quorumsOf) {
    this.self = self;
    this.quorumsOf = quorumsOf;
    setConfiguration(initialMembers);
  }

  /** Switches to a new configuration. */
  public void setConfiguration(Configuration next) {
    configuration = next;
    members = next.voters();
    quorums = members.isEmpty() ? PLACEHOLDER_QUORUMS : quorumsOf.apply(members.size());
    others = new ArrayList<>();
    for (Member member : next.members()) {
      if (!member.node().equals(self)) {
        others.add(member.node());
      }
    }
    otherVoters = new ArrayList<>(members);
    otherVoters.remove(self);
  }

  /** Returns the configuration in the form stored in the log. */
  public Configuration configuration() {
    return configuration;
  }

  /** Returns the ID of this replica. */
  public NodeId self() {
    return self;
  }

  /** Returns the voters, sorted by name. */
  public List<NodeId> voters() {
    return members;
  }

  /** Returns all other members, including learners, sorted by name. */
  public List<NodeId> others() {
    return others;
  }

  /** Returns the other voters, sorted by name. */
  public List<NodeId> otherVoters() {
    return otherVoters;
  }

  /** Returns the quorum sizes. */
  public Quorums quorums() {
    return quorums;
  }

  /** Returns true if the node is a member. */
  public boolean isMember(NodeId node) {
    return configuration.has(node);
  }

  /** Returns true if the node is a voter, and can therefore become primary. */
  public boolean isVoter(NodeId node) {
    return members.contains(node);
  }

  /**
   * Returns −1, 0 or 1 if the view belongs to an earlier, the current or a later set of voters,
   * respectively.
   */
  public int compareViewRange(long view) {
    return Long.compare(view / VIEW_RANGE_SIZE, configuration.firstEpoch() / VIEW_RANGE_SIZE);
  }

  /**
   * Returns the initial configuration, adjusted to use the range of view-numbers that contains
   * {@code view}.
   *
   * <p>Each set of voters has its own range. The initial voters normally use the first range, but a
   * group restored from a backup starts in a later range that its log does not record. The
   * replica's own view identifies that range, because a replica enters only views of its own
   * configuration.
   *
   * <p>The result has a slot above 0, so that it counts as newer than the initial configuration of
   * replicas that have not entered a view yet.
   *
   * @return {@code members} itself if the voters have changed, or the view is in the first range
   */
  public static GroupView withViewRangeOf(long view, GroupView members) {
    Configuration known = members.configuration();
    if (view < VIEW_RANGE_SIZE || known.firstEpoch() != 0 || known.members().isEmpty()) {
      return members;
    }
    return new GroupView(Math.max(1, members.slot()), known.from(view - view % VIEW_RANGE_SIZE));
  }

  /**
   * Returns the first view of the configuration {@code next}. Each set of voters has its own range
   * of view-numbers, and the result is the first view in the next range in which {@code primary} is
   * the primary.
   */
  public static long firstViewOf(Configuration next, NodeId primary, long view) {
    long first = (view / VIEW_RANGE_SIZE + 1) * VIEW_RANGE_SIZE;
    while (!next.voters().get((int) (first % next.voters().size())).equals(primary)) {
      first++;
    }
    return first;
  }

  /** Returns the primary of a view, chosen round-robin (VRR §4.2). */
  public NodeId primaryOf(long view) {
    return members.isEmpty() ? self : members.get((int) (view % members.size()));
  }

  /** Returns true if this replica is the primary of the view. */
  public boolean isPrimaryOf(long view) {
    return isVoter(self) && primaryOf(view).equals(self);
  }

  /**
   * Returns the first view after {@code view} whose primary is {@code node}, which must be a voter.
   */
  public long nextViewOf(NodeId node, long view) {
    long next = view + 1;
    while (!primaryOf(next).equals(node)) {
      next++;
    }
    return next;
  }

  /**
   * Returns the highest value that a replication quorum of the voters has reached. The given
   * function returns each voter's value, such as its op-number or heartbeat round.
   */
  public long quorumValue(ToLongFunction<NodeId> value) {
    long[] values = new long[members.size()];
    for (int i = 0; i < values.length; i++) {
      values[i] = value.applyAsLong(members.get(i));
    }
    Arrays.sort(values);
    return values[values.length - quorums.replication()];
  }

  /**
   * Returns true if {@code valueOf} is at least {@code value} for a replication quorum of the
   * voters in {@code next}.
   */
  public boolean isReplicated(Configuration next, long value, ToLongFunction<NodeId> valueOf) {
    long reached =
        next.voters().stream().filter(node -> valueOf.applyAsLong(node) >= value).count();
    return reached >= quorumsOf.apply(next.voters().size()).replication();
  }

  /** Returns why the quorum settings are invalid for this number of voters, or an empty string. */
  public String quorumError(int voters) {
    try {
      var _ = quorumsOf.apply(voters);
      return "";
    } catch (IllegalArgumentException e) {
      return String.valueOf(e.getMessage());
    }
  }
}
