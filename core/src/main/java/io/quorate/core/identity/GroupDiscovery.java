// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.identity;

import io.quorate.api.NodeId;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.log.Checksums;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides how a directory without a group id gets one, from the reports of its configured members.
 *
 * <p>A creation takes two rounds. A directory first accepts the list of all members' directories,
 * and never accepts another. The group exists once all of them have accepted the same list, and the
 * list determines its id. A directory that crashes in between finds that list on any member. See
 * {@code docs/protocol/models/Creation.pml}.
 *
 * @param logged the last group id in the log of the replica, which may be unknown or outdated
 * @param latest the last configuration in that log, committed or not
 */
record GroupDiscovery(
    MembershipRecord stored,
    IdentityReport own,
    GroupIdentity logged,
    Configuration latest,
    PeerSurvey survey) {
  /**
   * The next step.
   *
   * @param record what the replica must persist before it reports or does anything else
   * @param waitReason why the directory still lacks its id, or null
   */
  record Step(MembershipRecord record, @Nullable String waitReason) {}

  Step decide() {
    if (own.stage() == IdentityReport.Stage.OTHER) {
      return join();
    }
    if (isOnlyVoter(own.roster().members()) && isOnlyVoter(latest)) {
      return new Step(stored, null); // The only voter commits an id by itself.
    }
    IdentityReport creator = findCreator();
    if (creator != null) {
      return adopt(creator);
    }
    boolean migrated = own.stage() == IdentityReport.Stage.MIGRATED;
    // The group may need a migrated directory to elect a leader.
    IdentityReport existing = survey.findGroup(/* needsLeader= */ !migrated);
    if (existing != null && !migrated) {
      return joinAsEmpty(existing);
    }
    if (existing != null && !IdentityReport.differ(own.creation(), existing.creation())) {
      return adopt(existing);
    }
    if (existing != null) {
      return new Step(
          stored,
          ("a forced recovery has replaced this replica's history with group %s, according to %s;"
                  + " see 'Old replicas after a recovery' in docs/operating/recovery.md")
              .formatted(existing.history().id(), existing.node()));
    }
    if (migrated && survey.given().isKnown()) {
      return takeGivenId();
    }
    if (logged.isKnown()) {
      return new Step(
          stored,
          ("the members file is missing, and the last group id in the log is %s. Start a member"
                  + " that has its file, or set group-id to the id that the group last had")
              .formatted(logged));
    }
    if (isOnlyVoter(own.roster().members())) {
      // An id that this replica created alone could differ from that of the new voters.
      return new Step(
          stored,
          "the group stopped while it was adding a voter. If this persists, set the same group-id"
              + " on all members");
    }
    return create();
  }

  private boolean isOnlyVoter(Configuration members) {
    return members.voters().equals(List.of(own.node()));
  }

  private Step join() {
    IdentityReport group = survey.findGroup(/* needsLeader= */ true);
    if (group != null) {
      return adopt(group);
    }
    return survey.given().isKnown() ? takeGivenId() : new Step(stored, survey.describeDoubt());
  }

  /** Returns a member that has completed the creation in which this directory took part. */
  private @Nullable IdentityReport findCreator() {
    return survey.reports().values().stream()
        .filter(report -> report.history().id().isKnown() && report.history().ancestors().isEmpty())
        .filter(report -> own.acceptedList() != 0 && report.acceptedList() == own.acceptedList())
        .findAny()
        .orElse(null);
  }

  private Step adopt(IdentityReport member) {
    return new Step(
        stored.edit(next -> {
          next.history = member.history();
          next.creation = member.creation();
          next.addresses = next.addresses.inherit(member);
        }),
        null);
  }

  private Step takeGivenId() {
    return new Step(stored.edit(next -> next.history = GroupHistory.of(survey.given())), null);
  }

  /** Without {@code --join}, an empty directory follows only a switch that has skipped it. */
  private Step joinAsEmpty(IdentityReport member) {
    // Only a member on an object store has no directory, and such a store admits any replica.
    Roster roster = member.directory() == 0 ? Roster.of(0, Configuration.UNKNOWN) : member.roster();
    if (roster.members().has(own.node()) && !roster.isVacant(own.node())) {
      String evidence =
          "group %s already exists, according to %s"
              .formatted(member.history().id(), member.node());
      return new Step(stored.with(Exclusion.dataLost(evidence)), null);
    }
    if (!roster.members().members().isEmpty() && !roster.members().isVoter(own.node())) {
      return new Step(
          stored,
          ("group %s already exists with the members %s. To add this replica, restart it with"
                  + " --join, and run 'quorate admin add'")
              .formatted(member.history().id(), roster.members()));
    }
    return new Step(adopt(member).record().edit(MembershipRecord.Editor::becomeJoiner), null);
  }

  private Step create() {
    if (survey.destroyed().contains(survey.given())) {
      return new Step(stored, PeerSurvey.REUSED_ID);
    }
    List<IdentityReport> all = new ArrayList<>();
    List<String> problems = new ArrayList<>();
    for (NodeId name : own.roster().members().voters()) {
      IdentityReport report = name.equals(own.node()) ? own : survey.reports().get(name);
      if (report == null || !report.node().equals(name)) {
        problems.add(name + " does not respond");
      } else if (objectionTo(report) != null) {
        problems.add(name + " " + objectionTo(report));
      } else {
        all.add(report);
      }
    }
    if (!problems.isEmpty()) {
      return waiting(String.join(", and ", problems));
    }
    long list = hash(all.stream().map(report -> report.node() + "=" + report.directory()).toList());
    if (own.acceptedList() == 0) {
      return new Step(
          stored.edit(next -> next.acceptedList = list), "the members are confirming it");
    }
    if (own.acceptedList() != list
        || all.stream()
            .anyMatch(report -> report.acceptedList() != 0 && report.acceptedList() != list)) {
      return waiting("a data directory was replaced during the creation");
    }
    if (all.stream().anyMatch(report -> report.acceptedList() == 0)) {
      return new Step(stored, "the members are confirming it");
    }
    GroupIdentity id = survey.given().isKnown() ? survey.given() : GroupIdentity.of(list);
    return new Step(
        stored.edit(next -> {
          next.history = GroupHistory.of(id);
          next.creation = next.creation == 0 ? list : next.creation;
        }),
        null);
  }

  private @Nullable String objectionTo(IdentityReport report) {
    GroupIdentity id = report.history().id();
    if (id.isKnown()) {
      return survey.destroyed().contains(id)
          ? "has the data of the destroyed group " + id + ", so delete its directory"
          : "has the data of group " + id;
    }
    if (report.stage() != own.stage() || IdentityReport.differ(own.creation(), report.creation())) {
      return report.stage() == IdentityReport.Stage.EMPTY
          ? "has no data"
          : "has other data, or joins";
    }
    return report.roster().members().voters().equals(own.roster().members().voters())
        ? null
        : "lists the members " + report.roster().members();
  }

  private Step waiting(String problem) {
    String advice =
        own.stage() == IdentityReport.Stage.MIGRATED
            ? "This group has no id yet, and needs all members to get one. To continue without"
                + " them, set the same group-id on the others"
            : "A new group needs all of its members, with the same quorate.members, and directories"
                + " that are empty or that 'quorate init' has prepared. If the group exists and"
                + " this member has lost its disk, move the directory aside and run 'quorate"
                + " recover --lost-disk'";
    return new Step(stored, problem + ". " + advice);
  }

  /** Returns a number that identifies a list of texts, and is never 0. */
  static long hash(List<?> items) {
    byte[] text = items.toString().getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.wrap(Checksums.sha256().digest(text)).getLong() | 1;
  }
}
