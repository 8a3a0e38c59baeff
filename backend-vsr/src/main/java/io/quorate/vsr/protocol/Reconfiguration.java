// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol;

import io.quorate.api.NodeId;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupView;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.Trace;
import io.quorate.vsr.message.VsrMessage;
import io.quorate.vsr.message.VsrMessage.GetMembers;
import io.quorate.vsr.message.VsrMessage.Members;
import io.quorate.vsr.protocol.group.Group;
import io.quorate.vsr.protocol.log.VsrLog;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** How replicas learn who belongs to their group by now, and tell those who lag (VRR §7.1). */
record Reconfiguration(VsrLog log, Group group) {
  /**
   * Takes up other members as soon as their configuration is known to be committed. Whoever hears
   * of other voters first tells all whom it concerns.
   *
   * @return in which view those voters begin; 0 if they are the same
   */
  long takeUp(@Nullable Primary leading, Now now, Effects out) {
    GroupView latest = log.members();
    Configuration before = group.configuration();
    if (latest.configuration().equals(before)) {
      return 0;
    }
    TreeSet<NodeId> concerned = new TreeSet<>(group.others());
    group.become(latest.configuration());
    concerned.addAll(group.others());
    out.members(group.configuration());
    out.trace(new Trace.Noted("vsr §7 members", "from now on: " + group.configuration()));
    long first = latest.configuration().firstEpoch();
    if (first != before.firstEpoch()) {
      concerned.forEach(node -> log.send(new Outgoing(node, new Members(log.view(), latest)), out));
      return first;
    }
    if (leading != null) {
      leading.updateMembers(now, out);
    }
    return 0;
  }

  /**
   * Whether sender and receiver know different voters, or one does not know the other; then the one
   * that lags is told.
   */
  boolean differ(NodeId from, VsrMessage message, @Nullable Primary leading, Effects out) {
    if (message instanceof Members told) {
      if (told.members().slot() > log.members().slot()) {
        log.learnMembers(told.members());
      }
      return true;
    }
    int term = group.compareTerm(message.view());
    if (message instanceof GetMembers || term < 0) {
      if (log.members().slot() > 0) {
        log.send(new Outgoing(from, new Members(log.view(), log.members())), out);
      }
      if (leading != null) {
        leading.onGetMembers(from, out);
      }
      return true;
    }
    if (term > 0 || !group.has(from)) {
      if (term > 0 || group.members().isEmpty()) {
        log.send(new Outgoing(from, new GetMembers(log.view())), out);
      }
      return true;
    }
    return false;
  }
}
