// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group;

import io.quorate.api.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The rules for membership changes, shared by all protocols that keep the membership in the log. An
 * operator's request is logged as one entry. The current leader then completes the change one entry
 * at a time: it promotes a joining replica that has caught up, and removes a leaving voter.
 */
public final class MembershipChangeRules {
  private static final String SEE_DOCS =
      ". Run 'quorate admin members' to check the current membership";

  private MembershipChangeRules() {}

  /**
   * Returns the reason for rejecting a change, or null if it is allowed.
   *
   * @param current the current, committed configuration
   * @param forced whether the operator accepts the risk of losing the quorum
   * @param alive tests whether a member has responded recently, and can serve
   */
  public static @Nullable String rejectionReason(
      Configuration current, MemberChange change, boolean forced, Predicate<NodeId> alive) {
    String wrong = validationError(current, change);
    if (wrong != null || forced || change instanceof MemberChange.Move) {
      return wrong;
    }
    Member memberInTransition = memberInTransition(current);
    if (memberInTransition != null && !memberInTransition.node().equals(change.node())) {
      return memberInTransition.node()
          + " is still "
          + memberInTransition.part().word()
          + ". Wait until that change completes, or cancel it with 'quorate admin remove "
          + memberInTransition.node()
          + "'"
          + SEE_DOCS;
    }
    Configuration then = steps(firstStep(current, change)).getLast();
    long votersBefore = current.voters().size();
    long votersNew = then.voters().stream().filter(node -> !current.isVoter(node)).count();
    if (votersBefore == 1 && change instanceof MemberChange.Replace) {
      return "replacing the only voter temporarily creates a two-voter group, which cannot"
          + " tolerate any failure. Pass --force to proceed";
    }
    if (votersNew >= votersBefore) {
      return "this change would increase the number of voters from "
          + votersBefore
          + " to "
          + (votersBefore + votersNew)
          + ", so the group would lose its quorum if either voter failed. Pass --force to"
          + " proceed, then add a third voter";
    }
    if (!then.quorumHolds(node -> alive.test(node) || !current.has(node))) {
      List<String> silent = new ArrayList<>();
      for (NodeId node : then.voters()) {
        if (current.has(node) && !alive.test(node)) {
          silent.add(node.value());
        }
      }
      return "the group would lose its quorum: its members would be "
          + then
          + ", and "
          + String.join(", ", silent)
          + (silent.size() == 1 ? " is" : " are")
          + " not responding or cannot serve. Check 'quorate status', and start or replace the"
          + " unavailable members first";
    }
    return null;
  }

  /** Returns why a change is invalid even if forced, or null if it is valid. */
  private static @Nullable String validationError(Configuration current, MemberChange change) {
    String addressConflict = addressConflict(current.members(), change);
    if (addressConflict != null) {
      return addressConflict;
    }
    Member known = current.member(change.node());
    return switch (change) {
      case MemberChange.Add add when known != null ->
          known.part() == Part.LEARNER && !add.learner() && known.isAt(add.address())
              ? null
              : add.node() + " is already a member" + SEE_DOCS;
      case MemberChange.Add add -> null;
      case MemberChange.Replace replace when known != null ->
          replace.node() + " is already a member" + SEE_DOCS;
      case MemberChange.Replace replace -> {
        Member gone = current.member(replace.gone());
        yield gone == null || gone.part() != Part.VOTER
            ? notVoterMessage(current, replace.gone())
            : null;
      }
      case MemberChange.Remove remove when known == null ->
          notMemberMessage(current, remove.node());
      case MemberChange.Remove remove ->
          current.voters().equals(List.of(remove.node()))
              ? remove.node() + " is the last voter and cannot be removed"
              : null;
      case MemberChange.Move move when known == null -> notMemberMessage(current, move.node());
      case MemberChange.Move move -> null;
    };
  }

  /**
   * Returns an error message if another member has the requested address, otherwise null.
   *
   * @param members the members, with their addresses where known
   */
  public static @Nullable String addressConflict(List<Member> members, MemberChange change) {
    String wanted =
        switch (change) {
          case MemberChange.Add add -> add.address();
          case MemberChange.Replace replace -> replace.address();
          case MemberChange.Move move -> move.address();
          case MemberChange.Remove remove -> "";
        };
    for (Member member : members) {
      if (!wanted.isEmpty() && member.isAt(wanted) && !member.node().equals(change.node())) {
        return member.node()
            + " already has the address "
            + wanted
            + ". Choose a different address";
      }
    }
    return null;
  }

  private static String notMemberMessage(Configuration current, NodeId node) {
    return node + " is not a member (members: " + current + ")";
  }

  private static String notVoterMessage(Configuration current, NodeId node) {
    return node + " is not a voter (members: " + current + ")";
  }

  private static @Nullable Member memberInTransition(Configuration current) {
    for (Member member : current.members()) {
      if (member.part() != Part.VOTER && member.part() != Part.LEARNER) {
        return member;
      }
    }
    return null;
  }

  /** Returns the configuration that the leader appends to start the given membership change. */
  public static Configuration firstStep(Configuration current, MemberChange change) {
    return switch (change) {
      case MemberChange.Add add ->
          current.with(
              new Member(add.node(), add.learner() ? Part.LEARNER : Part.JOINING, add.address()));
      case MemberChange.Replace replace ->
          current.with(new Member(replace.node(), Part.JOINING, replace.address(), replace.gone()));
      case MemberChange.Remove remove ->
          current.isVoter(remove.node())
              ? current.map(
                  member -> member.node().equals(remove.node()) ? member.as(Part.LEAVING) : member)
              : current.map(member -> member.node().equals(remove.node()) ? null : member);
      case MemberChange.Move move ->
          current.map(member ->
              member.node().equals(move.node())
                  ? new Member(member.node(), member.part(), move.address(), member.inPlaceOf())
                  : member);
    };
  }

  /**
   * Returns the configurations that the group will pass through if all joining replicas catch up.
   * Joint configurations are omitted. The current configuration comes first unless it is joint.
   */
  public static List<Configuration> steps(Configuration current) {
    List<Configuration> steps = new ArrayList<>();
    for (Configuration step = current; step != null; step = next(steps.getLast(), node -> true)) {
      steps.add(leaveJoint(step));
    }
    return steps;
  }

  /**
   * Returns the joint configuration for the next step of a membership change, or null if no member
   * is ready to be promoted or removed.
   *
   * @param caughtUp tests whether a learner has nearly the whole log
   */
  public static @Nullable Configuration next(Configuration current, Predicate<NodeId> caughtUp) {
    List<NodeId> entering = new ArrayList<>();
    List<NodeId> outgoing = new ArrayList<>();
    for (Member member : current.members()) {
      NodeId gone = member.inPlaceOf();
      if (member.part() == Part.JOINING && caughtUp.test(member.node())) {
        if (gone != null && isLastRemainingVoter(current, gone, outgoing)) {
          // Defer this promotion, because at least one current voter must remain a voter so that it
          // can lead the group through joint consensus.
          continue;
        }
        entering.add(member.node());
        if (gone != null && current.isVoter(gone)) {
          outgoing.add(gone);
        }
      } else if (member.part() == Part.LEAVING) {
        outgoing.add(member.node());
      }
    }
    boolean allVotersLeaving = outgoing.containsAll(current.voters());
    if (entering.isEmpty() && (allVotersLeaving || outgoing.isEmpty())) {
      return null;
    }
    // Joint consensus needs a leader that is a voter in both configurations. If all current voters
    // are leaving, they are therefore removed only after the new members have been promoted.
    Part going = allVotersLeaving ? Part.LEAVING : Part.OUTGOING;
    return current.map(member ->
        entering.contains(member.node())
            ? member.as(Part.ENTERING)
            : outgoing.contains(member.node()) ? member.as(going) : member);
  }

  private static boolean isLastRemainingVoter(
      Configuration current, NodeId voter, List<NodeId> outgoing) {
    return current.isVoter(voter)
        && current.voters().size() > 1
        && current.voters().stream()
            .allMatch(each -> each.equals(voter) || outgoing.contains(each));
  }

  /** Returns the configuration that ends joint consensus, with only the new voters. */
  public static Configuration leaveJoint(Configuration joint) {
    return joint.map(member ->
        switch (member.part()) {
          case ENTERING -> member.as(Part.VOTER);
          case OUTGOING -> null;
          default -> member;
        });
  }

  /** Describes a difference between the configured members and the group's actual members. */
  public static String mismatchMessage(String source, List<NodeId> group, List<NodeId> configured) {
    return "the group has the members "
        + joinNames(group)
        + " according to "
        + source
        + ", but quorate.members lists "
        + joinNames(configured)
        + ". The group's membership takes precedence. To change it, use"
        + " 'quorate admin add', 'quorate admin replace' or 'quorate admin remove'. Start"
        + " new members with 'quorate serve --join'";
  }

  private static String joinNames(List<NodeId> members) {
    return String.join(", ", members.stream().map(NodeId::value).toList());
  }
}
