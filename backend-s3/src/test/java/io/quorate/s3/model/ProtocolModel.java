// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.model;

/** The model's next-state relation, which enumerates all enabled transitions. */
final class ProtocolModel {
  private ProtocolModel() {}

  static void next(ModelState state, TransitionConsumer steps) {
    BucketTransitions.next(state, steps);
    if (state.now < state.bounds.lastTick()) {
      ModelState later = state.copy();
      later.now++;
      steps.add(later, "the clock advances to %s", later.now);
    }
    for (int node = 0; node < state.bounds.replicas(); node++) {
      if (state.hasBudget(BoundedAction.CRASHES)) {
        ModelState after = state.copy();
        after.consumeBudget(BoundedAction.CRASHES);
        boolean resumes = !state.bounds.enforces(SafetyRule.TAKE_A_NEW_EPOCH_AT_EACH_START);
        if (resumes && state.replica(node).isLeaderOf(state.root.epoch)) {
          after.mutableReplica(node).resume(state.log().last());
        } else {
          after.mutableReplica(node).crash();
        }
        steps.add(after, "n%s crashes and restarts", node);
      }
      switch (state.replica(node).role) {
        case FOLLOWER -> FollowerTransitions.next(state, node, steps);
        case FENCING -> TakeoverTransitions.nextWhileFencing(state, node, steps);
        case CASING -> TakeoverTransitions.nextWhileUpdatingRoot(state, node, steps);
        case LEADING -> LeaderTransitions.next(state, node, steps);
      }
      ReadTransitions.next(state, node, steps);
    }
  }
}
