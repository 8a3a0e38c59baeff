// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.model;

/** The model's next-state relation, which enumerates all enabled transitions. */
final class Protocol {
  private Protocol() {}

  static void next(State state, Steps steps) {
    BucketSteps.next(state, steps);
    if (state.now < state.scope.lastTick()) {
      State later = state.copy();
      later.now++;
      steps.add(later, "the clock advances to %s", later.now);
    }
    for (int node = 0; node < state.scope.replicas(); node++) {
      if (state.may(Budget.CRASHES)) {
        State after = state.copy();
        after.spend(Budget.CRASHES);
        boolean resumes = !state.scope.keeps(Rule.TAKE_A_NEW_EPOCH_AT_EACH_START);
        if (resumes && state.replica(node).leads(state.root.epoch)) {
          after.change(node).resume(state.log().last());
        } else {
          after.change(node).crash();
        }
        steps.add(after, "n%s crashes and restarts", node);
      }
      switch (state.replica(node).role) {
        case FOLLOWER -> FollowerSteps.next(state, node, steps);
        case SEALING -> ClaimSteps.sealing(state, node, steps);
        case CASING -> ClaimSteps.casing(state, node, steps);
        case LEADING -> LeaderSteps.next(state, node, steps);
      }
      ReadSteps.next(state, node, steps);
    }
  }
}
