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
 * The members in order of their names (VRR §4: the configuration), and what they may decide. When
 * voters change, a new <em>term of the configuration</em> begins (VRR §7: epoch): its views are
 * numbered from the next million on, so that views compare as in one group, and each belongs to one
 * configuration.
 */
public final class Group {
  /** Views in one term of a configuration: more than can pass before the next one is known. */
  private static final long VIEWS = 1_000_000;

  private static final Quorums OF_NOBODY = new Quorums(1, 1, 1);

  private final NodeId self;
  private final IntFunction<Quorums> quorumsOf;
  private Configuration configuration = Configuration.UNKNOWN;
  private List<NodeId> members = List.of();
  private List<NodeId> others = List.of();
  private List<NodeId> otherVoters = List.of();
  private Quorums quorums = OF_NOBODY;

  /**
   * The group as one replica sees it.
   *
   * @param quorumsOf a number of voters; throws {@link IllegalArgumentException} where the settings
   *     fit no such group
   */
  public Group(NodeId self, Configuration founders, IntFunction<Quorums> quorumsOf) {
    this.self = self;
    this.quorumsOf = quorumsOf;
    become(founders);
  }

  /** Other members, or other parts for them, from now on. */
  public void become(Configuration next) {
    configuration = next;
    members = next.voters();
    quorums = members.isEmpty() ? OF_NOBODY : quorumsOf.apply(members.size());
    others = new ArrayList<>();
    for (Member member : next.members()) {
      if (!member.node().equals(self)) {
        others.add(member.node());
      }
    }
    otherVoters = new ArrayList<>(members);
    otherVoters.remove(self);
  }

  /** The members, as they are written in the log. */
  public Configuration configuration() {
    return configuration;
  }

  /** This member. */
  public NodeId self() {
    return self;
  }

  /** All who vote, ascending. */
  public List<NodeId> members() {
    return members;
  }

  /** All who get the log, but this one, ascending. */
  public List<NodeId> others() {
    return others;
  }

  /** All who vote, but this one, ascending. */
  public List<NodeId> otherVoters() {
    return otherVoters;
  }

  /** How many decide. */
  public Quorums quorums() {
    return quorums;
  }

  /** Whether this is a member. */
  public boolean has(NodeId node) {
    return configuration.has(node);
  }

  /** Whether this member votes, and may be primary. */
  public boolean votes(NodeId node) {
    return members.contains(node);
  }

  /** Whether a view is of an earlier (−1), of this (0) or of a later (1) configuration. */
  public int compareTerm(long view) {
    return Long.compare(view / VIEWS, configuration.firstEpoch() / VIEWS);
  }

  /**
   * Places the founding voters in the term of a replica's own view. They normally decide in the
   * first term, but a group that is restored from a backup starts in a later one, and its log does
   * not name that term. A replica enters only views of its own configuration's term, so the view
   * does. The result has a slot above 0, so that it is sent to replicas without a view.
   *
   * @return {@code members} itself if the voters have changed, or the view is in the first term
   */
  public static GroupView inTermOf(long view, GroupView members) {
    Configuration known = members.configuration();
    if (view < VIEWS || known.firstEpoch() != 0 || known.members().isEmpty()) {
      return members;
    }
    return new GroupView(Math.max(1, members.slot()), known.from(view - view % VIEWS));
  }

  /** The first view in which these voters decide, {@code primary} being the first of them. */
  public static long firstViewOf(Configuration next, NodeId primary, long view) {
    long first = (view / VIEWS + 1) * VIEWS;
    while (!next.voters().get((int) (first % next.voters().size())).equals(primary)) {
      first++;
    }
    return first;
  }

  /** Who is primary in a view: they take turns (VRR §4.2). */
  public NodeId primaryOf(long view) {
    return members.isEmpty() ? self : members.get((int) (view % members.size()));
  }

  /** Whether this member is the primary of a view. */
  public boolean leads(long view) {
    return votes(self) && primaryOf(view).equals(self);
  }

  /** The first view after {@code view} in which {@code node}, a member, is primary. */
  public long nextViewOf(NodeId node, long view) {
    long next = view + 1;
    while (!primaryOf(next).equals(node)) {
      next++;
    }
    return next;
  }

  /** What a replication quorum has reached: the largest value that so many members have. */
  public long replicated(ToLongFunction<NodeId> value) {
    long[] values = new long[members.size()];
    for (int i = 0; i < values.length; i++) {
      values[i] = value.applyAsLong(members.get(i));
    }
    Arrays.sort(values);
    return values[values.length - quorums.replication()];
  }

  /** Whether a replication quorum of another configuration has reached this value. */
  public boolean isReplicated(Configuration next, long value, ToLongFunction<NodeId> valueOf) {
    long reached =
        next.voters().stream().filter(node -> valueOf.applyAsLong(node) >= value).count();
    return reached >= quorumsOf.apply(next.voters().size()).replication();
  }

  /** Why the settings of this group do not fit so many voters; empty if they do. */
  public String misfit(int voters) {
    try {
      Quorums unused = quorumsOf.apply(voters);
      return "";
    } catch (IllegalArgumentException e) {
      return String.valueOf(e.getMessage());
    }
  }
}
