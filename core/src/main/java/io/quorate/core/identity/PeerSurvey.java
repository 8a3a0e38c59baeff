// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.identity;

import io.quorate.api.NodeId;
import io.quorate.core.group.GroupIdentity;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The reports from the addresses of the other members, after every request has ended.
 *
 * @param configured the addresses of the other members in the configuration file
 * @param reports by the name that was expected at each address
 * @param given the {@code group-id} of the configuration, which may be unknown
 */
public record PeerSurvey(
    SortedMap<NodeId, String> configured,
    SortedMap<NodeId, IdentityReport> reports,
    GroupIdentity given,
    Tombstone destroyed) {

  static final String REUSED_ID =
      "group-id names a group that was destroyed, and a member that was down could still have its"
          + " data. Give the new group another id";

  /**
   * Returns the best informed replica of the group that the configuration means, or null if that is
   * in doubt. The rule is that of a client.
   *
   * @param needsLeader whether the group must have a leader unless its id is given. That rules out
   *     a single old machine, which lists the same addresses
   */
  public @Nullable IdentityReport findGroup(boolean needsLeader) {
    return current().stream()
        .filter(report ->
            given.isKnown()
                ? report.history().includes(given)
                : hasMajority(report) && (report.hasLeader() || !needsLeader))
        .max(
            Comparator.comparing(IdentityReport::hasLeader)
                .thenComparingLong(report -> report.roster().lastChange()))
        .orElse(null);
  }

  /** Returns the reports of the groups that were neither destroyed nor superseded. */
  public List<IdentityReport> current() {
    return reports.values().stream().filter(this::isCurrent).toList();
  }

  private boolean isCurrent(IdentityReport report) {
    GroupIdentity id = report.history().id();
    return id.isKnown()
        && !destroyed.contains(id)
        && reports.values().stream().noneMatch(other -> other.history().ancestors().contains(id));
  }

  private boolean hasMajority(IdentityReport candidate) {
    List<AddressVote> votes = new ArrayList<>();
    reports.forEach((name, report) -> {
      if (isCurrent(report)) {
        votes.add(
            new AddressVote(
                configured.getOrDefault(name, ""),
                name.equals(report.node()),
                report.history().id(),
                report.addresses()));
      }
    });
    return AddressVote.hasMajority(
        candidate.history().id(), Set.copyOf(configured.values()), votes);
  }

  /** Returns why an operator must not prepare an initial member, or null. */
  public @Nullable String objectionToInitializing(NodeId self) {
    if (destroyed.contains(given)) {
      return REUSED_ID;
    }
    for (IdentityReport report : current()) {
      GroupIdentity id = report.history().id();
      boolean isLate = id.equals(given) && report.roster().isUnrecordedVoter(self);
      if (given.isKnown() && !report.history().includes(given) && hasMajority(report)) {
        return describeOtherId(report);
      }
      if (!isLate && (report.history().includes(given) || hasMajority(report))) {
        return ("the group already exists with id %s, according to %s. If this member has lost its"
                + " disk, run 'quorate recover --lost-disk'. To start a new member, pass --join to"
                + " 'quorate serve'")
            .formatted(id, report.node());
      }
    }
    return null;
  }

  /** Explains why {@link #findGroup} has found none. */
  public String describeDoubt() {
    if (!reports.isEmpty()
        && reports.values().stream().noneMatch(each -> each.history().id().isKnown())) {
      return "the members that respond have no group id yet. If the group is new, run 'quorate"
          + " init' for each member, and start all of them";
    }
    if (current().isEmpty()) {
      return "no member of the group responds at the addresses in quorate.members. Start the"
          + " members, or correct the addresses";
    }
    IdentityReport found = current().getFirst();
    return given.isKnown()
        ? describeOtherId(found)
        : ("no group has a leader and a majority of the addresses in quorate.members. %s has group"
                + " id %s. Start the other members, correct the addresses, or set group-id")
            .formatted(found.node(), found.history().id());
  }

  private String describeOtherId(IdentityReport found) {
    return "%s has group id %s, but group-id is %s. Correct group-id or quorate.members"
        .formatted(found.node(), found.history().id(), given);
  }
}
