// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.model;

/** The model's next-state relation, which enumerates all enabled transitions. */
final class ProtocolModel {
  private ProtocolModel() {}

  static void next(ModelState state, TransitionConsumer steps) {
    BucketTransitions.next(state, steps);
    if (state.now < state.scope.lastTick()) {
      ModelState later = state.copy();
      later.now++;
      steps.add(later, "the clock advances to %s", later.now);
    }
    for (int node = 0; node < state.scope.replicas(); node++) {
      if (state.may(BoundedAction.CRASHES)) {
        ModelState after = state.copy();
        after.spend(BoundedAction.CRASHES);
        boolean resumes = !state.scope.enforces(SafetyRule.TAKE_A_NEW_EPOCH_AT_EACH_START);
        if (resumes && state.replica(node).leads(state.root.epoch)) {
          after.change(node).resume(state.log().last());
        } else {
          after.change(node).crash();
        }
        steps.add(after, "n%s crashes and restarts", node);
      }
      switch (state.replica(node).role) {
        case FOLLOWER -> FollowerTransitions.next(state, node, steps);
        case SEALING -> TakeoverTransitions.sealing(state, node, steps);
        case CASING -> TakeoverTransitions.casing(state, node, steps);
        case LEADING -> LeaderTransitions.next(state, node, steps);
      }
      ReadTransitions.next(state, node, steps);
    }
  }
}
