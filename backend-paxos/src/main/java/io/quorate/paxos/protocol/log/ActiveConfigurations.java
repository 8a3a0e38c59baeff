// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.protocol.log;

import io.quorate.core.entries.EntryLog;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupView;
import io.quorate.core.group.MembershipChangeRules;
import java.util.ArrayList;
import java.util.List;

/**
 * Determines which configurations supply the quorums for slots that are not yet decided. Several
 * configurations can be active during a membership change.
 */
public final class ActiveConfigurations {
  private final EntryLog entries;

  ActiveConfigurations(EntryLog entries) {
    this.entries = entries;
  }

  /**
   * Returns the configurations that apply to the undecided slots, newest first. There is more than
   * one only during a membership change.
   */
  public List<Configuration> all() {
    return activeViews().stream().map(view -> after(view.slot())).toList();
  }

  /** Returns the last decided configuration and all later ones, latest first. */
  private List<GroupView> activeViews() {
    List<GroupView> views = new ArrayList<>(1);
    GroupView view = entries.configurations().at(Long.MAX_VALUE);
    for (; view.slot() > entries.commit(); view = entries.configurations().at(view.slot() - 1)) {
      views.add(view);
    }
    views.add(view);
    return views;
  }

  /**
   * Returns the configuration whose voters form the quorum for {@code slot + 1}. Rule: Require only
   * the new voters for the final configuration.
   */
  public Configuration after(long slot) {
    GroupView view = entries.configurations().at(slot);
    Configuration configuration = view.configuration();
    return configuration.isJoint() && view.slot() <= finalizedJointSlot()
        ? MembershipChangeRules.leaveJoint(configuration)
        : configuration;
  }

  /**
   * Returns the slot of the latest joint configuration if the final configuration has been appended
   * after it but is not yet known to be decided. Returns 0 otherwise. The returned slot is always
   * decided, because a leader proposes the final configuration only after the joint one is decided.
   */
  public long finalizedJointSlot() {
    List<GroupView> views = activeViews();
    for (int i = 1; i < views.size(); i++) {
      Configuration joint = views.get(i).configuration();
      if (joint.isJoint()
          && MembershipChangeRules.leaveJoint(joint).equals(views.get(i - 1).configuration())) {
        return views.get(i).slot();
      }
    }
    return 0;
  }

  /**
   * Returns the active configuration with the most members. During a membership change, it includes
   * both the joining and the leaving members.
   */
  public Configuration largest() {
    Configuration largest = entries.configurations().current();
    if (entries.configurations().slot() > entries.commit()) {
      for (GroupView view : activeViews()) {
        Configuration each = view.configuration();
        largest = each.members().size() > largest.members().size() ? each : largest;
      }
    }
    return largest;
  }
}
