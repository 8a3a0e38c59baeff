// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.protocol.log;

import io.quorate.core.entries.EntryLog;
import io.quorate.core.group.ChangeRules;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupView;
import java.util.ArrayList;
import java.util.List;

/** Whose quorums decide the open slots of a log, also while its members change. */
public final class Deciders {
  private final EntryLog entries;

  Deciders(EntryLog entries) {
    this.entries = entries;
  }

  /** Those that may decide a slot from now on, the latest first: one, unless members change. */
  public List<Configuration> all() {
    return inForce().stream().map(view -> behind(view.slot())).toList();
  }

  /** The last decided configuration and those behind it, the latest first. */
  private List<GroupView> inForce() {
    List<GroupView> views = new ArrayList<>(1);
    GroupView view = entries.configurations().at(Long.MAX_VALUE);
    for (; view.slot() > entries.commit(); view = entries.configurations().at(view.slot() - 1)) {
      views.add(view);
    }
    views.add(view);
    return views;
  }

  /** Who decides the slot behind this one. Rule: End a change without the old voters. */
  public Configuration behind(long slot) {
    GroupView view = entries.configurations().at(slot);
    Configuration named = view.configuration();
    return named.isJoint() && view.slot() <= endedJoint() ? ChangeRules.settled(named) : named;
  }

  /**
   * Slot of the last joint configuration whose end is in this log, though not known to be decided;
   * 0 if there is none. That slot is decided, or no leader would have proposed the end.
   */
  public long endedJoint() {
    List<GroupView> views = inForce();
    for (int i = 1; i < views.size(); i++) {
      Configuration joint = views.get(i).configuration();
      if (joint.isJoint() && ChangeRules.settled(joint).equals(views.get(i - 1).configuration())) {
        return views.get(i).slot();
      }
    }
    return 0;
  }

  /** The configuration in force with most members: nobody who may be needed is missing. */
  public Configuration widest() {
    Configuration widest = entries.configurations().current();
    if (entries.configurations().slot() > entries.commit()) {
      for (GroupView view : inForce()) {
        Configuration each = view.configuration();
        widest = each.members().size() > widest.members().size() ? each : widest;
      }
    }
    return widest;
  }
}
