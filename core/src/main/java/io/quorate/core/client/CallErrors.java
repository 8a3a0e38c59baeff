// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.api.NodeId;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import org.jspecify.annotations.Nullable;

/**
 * The errors that explain why a call has not succeeded. The last error alone is not enough: a
 * client that cannot reach the leader keeps trying the other replicas, whose errors hide the cause.
 *
 * @param leader the leader that a replica named last
 * @param leaderError why the last attempt on that leader failed
 */
record CallErrors(@Nullable Refusal last, @Nullable NodeId leader, @Nullable String leaderError) {
  static final CallErrors NONE = new CallErrors(null, null, null);

  /** Adds an error from a replica, which is null if it is no longer known. */
  CallErrors withRefusal(@Nullable NodeId from, Refusal refusal) {
    if (refusal.code() == RefusalCode.NOT_LEADER) {
      return new CallErrors(
          refusal, refusal.leader(), isLeader(refusal.leader()) ? leaderError : null);
    }
    return new CallErrors(refusal, leader, isLeader(from) ? refusal.text() : leaderError);
  }

  /** Adds an attempt that received no response. */
  CallErrors withTimeout(NodeId node, String text) {
    return isLeader(node) ? new CallErrors(last, leader, text) : this;
  }

  private boolean isLeader(@Nullable NodeId node) {
    return node != null && node.equals(leader);
  }

  /** Returns the error to report, or null if there was none. */
  @Nullable Refusal summary() {
    if (last != null && last.code() == RefusalCode.CLOSED) {
      // A replica was shutting down. Callers take Closed to mean that their own client has ended.
      return Refusal.of(RefusalCode.NOT_READY, last.text());
    }
    if (last == null
        || leaderError == null
        || (last.code() != RefusalCode.NOT_LEADER && !last.code().isNotReady())) {
      return last;
    }
    return new Refusal(
        last.code(),
        last.leader(),
        "the leader is " + leader + ", but the request to it failed: " + leaderError);
  }
}
