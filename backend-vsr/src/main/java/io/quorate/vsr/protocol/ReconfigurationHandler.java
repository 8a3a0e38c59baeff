// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol;

import io.quorate.api.NodeId;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupView;
import io.quorate.core.group.Part;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.Trace;
import io.quorate.vsr.message.VsrMessage;
import io.quorate.vsr.message.VsrMessage.GetMembers;
import io.quorate.vsr.message.VsrMessage.Members;
import io.quorate.vsr.protocol.group.GroupConfiguration;
import io.quorate.vsr.protocol.log.VsrLog;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Adopts decided configurations and sends them to replicas whose configuration is stale (VRR §7.1).
 */
record ReconfigurationHandler(VsrLog log, GroupConfiguration group) {
  /**
   * Adopts a new configuration once it is known to be decided. If the voters have changed, notifies
   * all old and new members.
   *
   * @return the first view of the new voters, or 0 if the voters are unchanged
   */
  long adoptDecided(@Nullable Primary activePrimary, Now now, Effects out) {
    GroupView decided = activePrimary == null ? null : activePrimary.decidedVoters();
    if (decided != null) {
      log.learnMembers(decided);
    }
    GroupView latest = log.members();
    Configuration before = group.configuration();
    if (latest.configuration().equals(before)) {
      return 0;
    }
    TreeSet<NodeId> recipients = new TreeSet<>(group.others());
    group.setConfiguration(latest.configuration());
    recipients.addAll(group.others());
    out.members(group.configuration());
    out.trace(new Trace.Noted("vsr §7 members", "new configuration: " + group.configuration()));
    long first = latest.configuration().firstEpoch();
    if (first != before.firstEpoch()) {
      recipients.forEach(
          node -> log.send(new Outgoing(node, new Members(log.view(), latest)), out));
      return first;
    }
    if (activePrimary != null) {
      activePrimary.updateMembers(now, out);
    }
    return 0;
  }

  /**
   * Handles membership messages, and messages from an unknown peer or another configuration. If the
   * configurations differ, the two replicas exchange messages so that the outdated one learns the
   * newer configuration.
   *
   * @return true if the message must not be processed further
   */
  boolean handleMismatch(
      NodeId from, VsrMessage message, @Nullable Primary activePrimary, Effects out) {
    if (message instanceof Members announcement) {
      if (announcement.members().slot() > log.members().slot()) {
        log.learnMembers(announcement.members());
      }
      return true;
    }
    int rangeComparison = group.compareViewRange(message.view());
    if (message instanceof GetMembers || rangeComparison < 0) {
      if (log.members().slot() > 0) {
        log.send(new Outgoing(from, new Members(log.view(), log.members())), out);
      }
      if (activePrimary != null) {
        activePrimary.onGetMembers(from, out);
      }
      return true;
    }
    if (rangeComparison > 0 || !group.isMember(from)) {
      if (rangeComparison > 0 || group.voters().isEmpty()) {
        log.send(new Outgoing(from, new GetMembers(log.view())), out);
      }
      return true;
    }
    return correctInitialVoters(from, message, out);
  }

  /**
   * A replica that has lost its disk takes all configured members for voters, including learners.
   * Until the voters change for the first time, its view-number does not reveal that.
   *
   * @return true if the message must not be processed further
   */
  private boolean correctInitialVoters(NodeId from, VsrMessage message, Effects out) {
    if (message instanceof VsrMessage.Recovery
        && group.configuration().firstEpoch() == 0
        && group.configuration().members().stream()
            .anyMatch(member -> member.part() == Part.LEARNER)) {
      log.send(new Outgoing(from, new Members(log.view(), log.members())), out);
    }
    boolean unexpectedPrimary =
        log.isRecovering()
            && message instanceof VsrMessage.FromPrimary
            && !from.equals(group.primaryOf(message.view()));
    if (unexpectedPrimary) {
      log.send(new Outgoing(from, new GetMembers(log.view())), out);
    }
    return unexpectedPrimary;
  }
}
