// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.model;

import io.quorate.s3.model.Replica.Role;

/**
 * Model transitions of a takeover: the candidate seals the log, reads it to its end and replaces
 * the root.
 */
final class ClaimSteps {
  private ClaimSteps() {}

  static void sealing(State state, int node, Steps steps) {
    Replica claimant = state.replica(node);
    Root basis = claimant.view;
    int epoch = basis.open().epoch();
    int next = claimant.applied + 1;
    int seal = Math.max(next, claimant.sealsSentThrough + 1);
    boolean seals = state.scope.keeps(Rule.SEAL_BEFORE_TAKING_OVER);
    if (seals && seal < next + state.scope.window() && seal <= state.scope.slots()) {
      State after = state.copy();
      after.change(node).sealsSentThrough = seal;
      after.send(new Request.CreateSeal(node, epoch, seal));
      steps.add(after, "n%s sends a seal for slot %s of epoch %s", node, seal, epoch);
    }
    int found = next > state.scope.slots() ? State.ABSENT : state.object(epoch, next);
    if (found == State.SEAL || (found == State.ABSENT && !seals)) {
      replaceRoot(state, node, steps);
    } else if (found != State.ABSENT && FollowerSteps.links(state, epoch, next)) {
      FollowerSteps.take(state, node, epoch, steps);
    }
    if (state.root.version != claimant.view.version) {
      lose(state, node, steps);
    }
    giveUp(state, node, steps);
  }

  private static void replaceRoot(State state, int node, Steps steps) {
    boolean rightEtag = state.scope.keeps(Rule.REPLACE_THE_ROOT_THAT_YOU_READ_FIRST);
    State after = state.copy();
    Replica claimant = after.change(node);
    Root basis = rightEtag ? claimant.view : state.root;
    if (basis.epoch != claimant.view.epoch) {
      return;
    }
    claimant.view = basis;
    claimant.role = Role.CASING;
    claimant.sealsSentThrough = 0;
    claimant.replacement = after.nextVersion();
    sendTakeOver(after, node);
    steps.add(
        after, "n%s finds the end of epoch %s at %s", node, basis.epoch, claimant.applied + 1);
  }

  private static void sendTakeOver(State state, int node) {
    Replica claimant = state.replica(node);
    state.send(
        new Request.TakeOver(
            node,
            claimant.incarnation,
            claimant.view.version,
            claimant.replacement,
            claimant.applied + 1));
  }

  static void casing(State state, int node, Steps steps) {
    Replica claimant = state.replica(node);
    if (state.root.version == claimant.replacement) {
      State after = state.copy();
      won(after, node);
      steps.add(
          after, "n%s reads the root and learns that it won epoch %s", node, state.root.epoch);
    } else if (state.root.version != claimant.view.version) {
      lose(state, node, steps);
    } else if (state.may(Budget.REPETITIONS)) {
      State after = state.copy();
      after.spend(Budget.REPETITIONS);
      sendTakeOver(after, node);
      steps.add(after, "n%s retries its root update", node);
    }
    giveUp(state, node, steps);
  }

  private static void lose(State state, int node, Steps steps) {
    State after = state.copy();
    Replica loser = after.change(node);
    loser.follow();
    loser.view = state.root;
    steps.add(after, "n%s reads the root and learns that its takeover failed", node);
  }

  private static void giveUp(State state, int node, Steps steps) {
    if (state.may(Budget.CLAIMS_GIVEN_UP)) {
      State after = state.copy();
      after.spend(Budget.CLAIMS_GIVEN_UP);
      after.change(node).follow();
      steps.add(after, "n%s abandons its takeover", node);
    }
  }

  static void won(State state, int node) {
    Replica leader = state.change(node);
    leader.lead(state.root);
    if (state.scope.hasLeases() && state.scope.keeps(Rule.WAIT_OUT_THE_OLD_LEASE)) {
      leader.waitsUntil = state.now + state.scope.leaseTicks();
    }
  }
}
