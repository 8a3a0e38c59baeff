// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.fault;

import io.quorate.api.NodeId;
import io.quorate.api.error.ConsensusException.Outcome;
import io.quorate.core.group.ChangeRequest;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.Member;
import io.quorate.core.group.MemberChange;
import io.quorate.core.group.Part;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.port.ReplyUtils;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Simulates an operator who changes the membership at arbitrary times. */
final class MembershipChanger {
  private static final int VOTERS_MAX = 5;

  private final World world;
  private final SimCluster cluster;

  /** The requests that may take effect. A leader can accept one before it reports another. */
  private final List<MemberChange> requested = new ArrayList<>();

  MembershipChanger(World world, SimCluster cluster) {
    this.world = world;
    this.cluster = cluster;
  }

  void apply(Fault fault) {
    if (cluster.bucket() != null) {
      startOrStopNode(new SimRandom(fault.amount()).child("change"));
      return;
    }
    SimNode leader = cluster.leader();
    Configuration current = leader == null ? null : cluster.oracle().configurationOf(leader.id());
    if (leader == null || current == null || current.members().isEmpty()) {
      return; // Skip the change, because there is no leader to submit it to.
    }
    SimRandom random = new SimRandom(fault.amount()).child("change");
    resumeDamageIfSafe(current);
    boolean forced = fault.kind() != FaultKind.CHANGE_MEMBERS || random.chance(0.3);
    MemberChange change =
        switch (fault.kind()) {
          case ADD, ADD_LEARNER ->
              add(NodeId.of(fault.place()), fault.kind() == FaultKind.ADD_LEARNER);
          case REMOVE -> new MemberChange.Remove(NodeId.of(fault.place()));
          case REPLACE -> replace(NodeId.of(fault.place()), NodeId.of(fault.other()));
          default -> randomChange(current, random);
        };
    if (change != null) {
      world.coverage().hit("members.asked");
      requested.add(change);
      leader.ask(handler ->
          handler.admin(
              new AdminCommand.ChangeMembers(
                  new ChangeRequest(change, random.chance(0.5) ? current : null, forced)),
              countReplies(() -> {
                requested.remove(change);
                resumeDamageIfSafe(cluster.oracle().configurationOf(leader.id()));
              }),
              0));
    }
  }

  /**
   * Starts or stops a random node. Object store backends need no explicit membership change,
   * because replicas register themselves.
   */
  private void startOrStopNode(SimRandom random) {
    List<SimNode> running = cluster.nodes().stream().filter(n -> !n.isLeaving()).toList();
    if (running.size() == 1 || (running.size() < VOTERS_MAX && random.chance(0.5))) {
      world.coverage().hit("members.started");
      cluster.join(cluster.nextName());
      return;
    }
    SimNode toStop = random.pick(running);
    if (!toStop.tryLeave()) {
      return;
    }
    if (random.chance(0.5)) {
      world.coverage().hit("members.switched off");
      toStop.retire();
    } else {
      world.coverage().hit("members.stopped");

      toStop.ask(handler -> handler.admin(new AdminCommand.Leave(), countReplies(() -> {}), 0));
      world.after(random.between(1, 1_000_000_000), toStop::retire);
    }
  }

  private MemberChange add(NodeId node, boolean learner) {
    cluster.join(node);
    return new MemberChange.Add(node, node + ":1", learner);
  }

  private MemberChange replace(NodeId removed, NodeId node) {
    cluster.join(node);
    return new MemberChange.Replace(removed, node, node + ":1");
  }

  /**
   * Picks a random membership change. Only a removal that overrides another one can reduce the
   * number of voters below three, or below the initial group size if that is smaller.
   */
  private @Nullable MemberChange randomChange(Configuration current, SimRandom random) {
    List<Member> learners =
        current.members().stream().filter(member -> member.part() == Part.LEARNER).toList();
    List<NodeId> broken = cluster.expended().stream().filter(current::isVoter).toList();
    NodeId voter = random.pick(broken.isEmpty() ? current.voters() : broken);
    if (!learners.isEmpty() && random.chance(0.3)) {
      return new MemberChange.Remove(random.pick(learners).node());
    }
    int roll = random.below(10);
    if (roll < 5) {
      return replace(voter, cluster.nextName());
    }
    if (roll < 7 && current.voters().size() > minVoters()) {
      return mayRemove(current, voter) ? new MemberChange.Remove(voter) : null;
    }
    if (roll == 7) {
      return new MemberChange.Move(
          voter, MemberMover.hostOf(cluster.node(voter)) + ":" + random.between(1, 9));
    }
    return current.voters().size() < VOTERS_MAX ? add(cluster.nextName(), roll == 8) : null;
  }

  private int minVoters() {
    return Math.min(3, cluster.members().size());
  }

  private Stream<NodeId> remainingVoters(Configuration current) {
    return current.voters().stream()
        .filter(each -> !requested.contains(new MemberChange.Remove(each)));
  }

  private boolean mayRemove(Configuration current, NodeId voter) {
    if (remainingVoters(current).filter(each -> !each.equals(voter)).count() >= minVoters()) {
      return true;
    }
    world.coverage().hit("members.overlapping removals");
    return cluster.tryAllowTwoVoters();
  }

  private void resumeDamageIfSafe(@Nullable Configuration current) {
    if (current != null
        && remainingVoters(current).filter(current::staysVoter).count() >= minVoters()) {
      cluster.resumeDiskDamage();
    }
  }

  private ReplySink countReplies(Runnable onNotApplied) {
    return ReplyUtils.sink(
        _ -> world.coverage().hit("members.granted"),
        refusal -> {
          world.coverage().hit("members.refused " + refusal.code());
          if (refusal.code().outcome() == Outcome.NOT_APPLIED) {
            onNotApplied.run();
          }
        });
  }
}
