// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.log.Entry;
import io.quorate.core.outbox.Outbox;
import io.quorate.core.protocol.RoleChange;
import io.quorate.core.protocol.Trace;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs role changes at info level, halts at error level, and everything else at debug or trace
 * level.
 */
public final class LoggingObserver implements ReplicaObserver {
  private static final Logger LOG = LoggerFactory.getLogger("io.quorate.replica");

  private final String replicaName;

  /** The last role change that was logged. Confined to the replica loop. */
  private @Nullable RoleChange lastLogged;

  /** Creates an observer that includes the replica's name in each line. */
  public LoggingObserver(GroupId group, NodeId self) {
    replicaName = group + "/" + self;
  }

  @Override
  public void onRole(RoleChange change) {
    RoleChange before = lastLogged;
    if (before != null
        && before.role() == change.role()
        && before.epoch() == change.epoch()
        && Objects.equals(before.leader(), change.leader())) {
      LOG.debug("{} is still {}: {}", replicaName, change.role(), change.reason());
      // Do not log an unchanged role at info level, because a candidate without a quorum would
      // flood the log.
      return;
    }
    lastLogged = change;
    Object leader = change.leader() == null ? "unknown" : change.leader();
    LOG.atInfo()
        .addKeyValue("event", "role")
        .addKeyValue("replica", replicaName)
        .addKeyValue("role", change.role())
        .addKeyValue("epoch", change.epoch())
        .addKeyValue("leader", leader)
        .addKeyValue("reason", change.reason())
        .setMessage("{} is {} in epoch {}, leader {}: {}")
        .addArgument(replicaName)
        .addArgument(change.role())
        .addArgument(change.epoch())
        .addArgument(leader)
        .addArgument(change.reason())
        .log();
  }

  @Override
  public void onCommit(long slot) {
    LOG.trace("{} committed slot {}", replicaName, slot);
  }

  @Override
  public void onApplied(Entry entry, Outbox outbox) {
    LOG.trace("{} applied entry {}", replicaName, entry);
  }

  @Override
  public void onTrace(Trace trace) {
    if (trace instanceof Trace.Noted noted && noted.rule().equals(Trace.WARNING)) {
      LOG.warn("{}: {}", replicaName, noted.text());
    } else {
      LOG.debug("{} {}", replicaName, trace);
    }
  }

  @Override
  public void onHalt(String reason) {
    LOG.error("{} halted: {}", replicaName, reason);
  }

  @Override
  public void onExcluded(String reason) {
    LOG.error("{} is excluded from its group: {}", replicaName, reason);
  }
}
