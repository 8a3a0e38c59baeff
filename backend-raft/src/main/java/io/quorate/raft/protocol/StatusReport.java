// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.protocol;

import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.core.quorum.AdaptiveTimeout;
import io.quorate.raft.protocol.election.SoftState;
import io.quorate.raft.protocol.log.RaftLog;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What a replica shows of itself. */
record StatusReport(RaftLog log, SoftState state, AdaptiveTimeout patience) {

  ReplicaStatus status(String reason, @Nullable Leadership leading, Now now) {
    return new ReplicaStatus(
        state.self(),
        state.role(),
        state.phaseWord(),
        log.term(),
        state.leader(),
        reason,
        log.base().slot() + 1,
        log.last(),
        log.durable(),
        log.commit(),
        leading == null ? List.of() : leading.peers(now.monotonicNanos()),
        details(now));
  }

  private SortedMap<String, String> details(Now now) {
    TreeMap<String, String> details = new TreeMap<>();
    details.put("patience", patience.describe(now));
    if (!log.faulty().isEmpty() || log.faulty().repaired() > 0) {
      details.put("faulty_slots", Integer.toString(log.faulty().size()));
      details.put("repaired_slots", Long.toString(log.faulty().repaired()));
    }
    return Collections.unmodifiableSortedMap(details);
  }
}
