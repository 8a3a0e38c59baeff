// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.model;

import io.quorate.s3.model.ReplicaModel.Role;

/**
 * Model transitions of a takeover: the candidate fences the log, reads it to its end and replaces
 * the root manifest.
 */
final class TakeoverTransitions {
  private TakeoverTransitions() {}

  static void nextWhileFencing(ModelState state, int node, TransitionConsumer steps) {
    ReplicaModel candidate = state.replica(node);
    RootManifestModel baseRoot = candidate.view;
    int epoch = baseRoot.openSegment().epoch();
    int next = candidate.applied + 1;
    int marker = Math.max(next, candidate.markersSentThrough + 1);
    boolean fences = state.bounds.enforces(SafetyRule.FENCE_BEFORE_TAKING_OVER);
    if (fences && marker < next + state.bounds.window() && marker <= state.bounds.slots()) {
      ModelState after = state.copy();
      after.mutableReplica(node).markersSentThrough = marker;
      after.send(new BucketRequest.CreateFenceMarker(node, epoch, marker));
      steps.add(after, "n%s sends a fence marker for slot %s of epoch %s", node, marker, epoch);
    }
    int found = next > state.bounds.slots() ? ModelState.ABSENT : state.object(epoch, next);
    if (found == ModelState.FENCE_MARKER || (found == ModelState.ABSENT && !fences)) {
      replaceRoot(state, node, steps);
    } else if (found != ModelState.ABSENT && FollowerTransitions.extendsLog(state, epoch, next)) {
      FollowerTransitions.applyNextEntry(state, node, epoch, steps);
    }
    if (state.root.version != candidate.view.version) {
      lose(state, node, steps);
    }
    abandon(state, node, steps);
  }

  private static void replaceRoot(ModelState state, int node, TransitionConsumer steps) {
    boolean rightEtag = state.bounds.enforces(SafetyRule.REPLACE_THE_ROOT_THAT_YOU_READ_FIRST);
    ModelState after = state.copy();
    ReplicaModel candidate = after.mutableReplica(node);
    RootManifestModel baseRoot = rightEtag ? candidate.view : state.root;
    if (baseRoot.epoch != candidate.view.epoch) {
      return;
    }
    candidate.view = baseRoot;
    candidate.role = Role.CASING;
    candidate.markersSentThrough = 0;
    candidate.replacement = after.nextVersion();
    sendTakeOver(after, node);
    steps.add(
        after, "n%s finds the end of epoch %s at %s", node, baseRoot.epoch, candidate.applied + 1);
  }

  private static void sendTakeOver(ModelState state, int node) {
    ReplicaModel candidate = state.replica(node);
    state.send(
        new BucketRequest.TakeOver(
            node,
            candidate.runNumber,
            candidate.view.version,
            candidate.replacement,
            candidate.applied + 1));
  }

  static void nextWhileUpdatingRoot(ModelState state, int node, TransitionConsumer steps) {
    ReplicaModel candidate = state.replica(node);
    if (state.root.version == candidate.replacement) {
      ModelState after = state.copy();
      becomeLeader(after, node);
      steps.add(
          after, "n%s reads the root and learns that it won epoch %s", node, state.root.epoch);
    } else if (state.root.version != candidate.view.version) {
      lose(state, node, steps);
    } else if (state.hasBudget(BoundedAction.REPETITIONS)) {
      ModelState after = state.copy();
      after.consumeBudget(BoundedAction.REPETITIONS);
      sendTakeOver(after, node);
      steps.add(after, "n%s retries its root update", node);
    }
    abandon(state, node, steps);
  }

  private static void lose(ModelState state, int node, TransitionConsumer steps) {
    ModelState after = state.copy();
    ReplicaModel loser = after.mutableReplica(node);
    loser.becomeFollower();
    loser.view = state.root;
    steps.add(after, "n%s reads the root and learns that its takeover failed", node);
  }

  private static void abandon(ModelState state, int node, TransitionConsumer steps) {
    if (state.hasBudget(BoundedAction.CLAIMS_GIVEN_UP)) {
      ModelState after = state.copy();
      after.consumeBudget(BoundedAction.CLAIMS_GIVEN_UP);
      after.mutableReplica(node).becomeFollower();
      steps.add(after, "n%s abandons its takeover", node);
    }
  }

  static void becomeLeader(ModelState state, int node) {
    ReplicaModel leader = state.mutableReplica(node);
    leader.becomeLeader(state.root);
    if (state.bounds.hasLeases() && state.bounds.enforces(SafetyRule.WAIT_OUT_THE_OLD_LEASE)) {
      leader.leaseWaitEnd = state.now + state.bounds.leaseTicks();
    }
  }
}
