// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.api.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the replica that one watch polls. It tries those that responded to the last failed watch,
 * and then all in turn. After several failures, it also tries the leader. Not thread-safe.
 */
final class WatchSearch {
  /** Lets a watch try all replicas of a usual group in turn, which spreads the load. */
  private static final int FAILURES_BEFORE_LEADER = 5;

  private final ClientRouter router;
  private NodeId inTurn;
  private @Nullable NodeId hint;
  private boolean tryingLeader;
  private @Nullable NodeId triedLeader;
  private int failures;

  WatchSearch(ClientRouter router) {
    this.router = router;
    inTurn = router.watchReplica();
    hint = router.watchHint();
  }

  NodeId replica() {
    return hint == null ? inTurn : hint;
  }

  boolean followsHint() {
    return hint != null;
  }

  void onProgress() {
    failures = 0;
    triedLeader = null;
  }

  void failOver() {
    router.dropWatchHint(replica());
    if (hint != null) {
      hint = router.watchHint();
      inTurn = router.watchReplica();
      return;
    }
    inTurn = tryingLeader ? router.watchReplica() : router.failOverWatch(inTurn);
    // Other calls may have found the leader behind a long list of replicas that do not serve.
    failures++;
    tryingLeader =
        !tryingLeader && failures > FAILURES_BEFORE_LEADER && !router.leader().equals(triedLeader);
    if (tryingLeader) {
      inTurn = router.leader();
      triedLeader = inTurn;
    }
  }
}
