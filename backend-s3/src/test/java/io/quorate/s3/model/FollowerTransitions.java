// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.model;

import io.quorate.s3.model.ReplicaModel.Role;

/** Model transitions of a follower, which reads the log and may start a takeover at any time. */
final class FollowerTransitions {
  private FollowerTransitions() {}

  static void next(ModelState state, int node, TransitionConsumer steps) {
    ReplicaModel follower = state.replica(node);
    RootManifestModel view = follower.view;
    if (view == null || view.version != state.root.version) {
      ModelState after = state.copy();
      after.mutableReplica(node).view = state.root;
      steps.add(after, "n%s reads the root", node);
    }
    if (view == null) {
      return;
    }
    int next = follower.applied + 1;
    if (next < view.watermark) {
      ModelState after = state.copy();
      after.mutableReplica(node).applied = view.snapshot;
      steps.add(after, "n%s loads the snapshot of slot %s", node, view.snapshot);
      return;
    }
    if (next <= state.bounds.slots()) {
      pull(state, node, view, steps);
      push(state, node, steps);
      startTakeover(state, node, view, steps);
    }
  }

  private static void pull(
      ModelState state, int node, RootManifestModel view, TransitionConsumer steps) {
    int next = state.replica(node).applied + 1;
    int epoch = view.epochOf(next);
    if (epoch != 0 && extendsLog(state, epoch, next)) {
      applyNextEntry(state, node, epoch, steps);
    }
  }

  /** Returns true if the slot holds an entry that is a valid successor of the previous one. */
  static boolean extendsLog(ModelState state, int epoch, int slot) {
    boolean ascends =
        epoch >= state.log().epochOf(slot - 1)
            || !state.bounds.enforces(SafetyRule.LINK_BY_HASH_AND_EPOCH);
    return ascends && state.isEntry(epoch, slot);
  }

  /** Applies the next entry from the bucket. */
  static void applyNextEntry(ModelState state, int node, int epoch, TransitionConsumer steps) {
    ModelState after = state.copy();
    ReplicaModel reader = after.mutableReplica(node);
    int slot = reader.applied + 1;
    state.log().checkApplied(slot, state.object(epoch, slot));
    reader.applied = slot;
    steps.add(after, "n%s reads slot %s of epoch %s", node, slot, epoch);
  }

  private static void push(ModelState state, int node, TransitionConsumer steps) {
    int next = state.replica(node).applied + 1;
    for (int other = 0; state.bounds.pushes() && other < state.bounds.replicas(); other++) {
      ReplicaModel leader = state.replica(other);
      if (leader.role == Role.LEADING && leader.applied >= next) {
        ModelState after = state.copy();
        after.mutableReplica(node).applied = next;
        steps.add(after, "n%s receives slot %s from n%s", node, next, other);
        return; // One transition is enough, because every leader would push the same entry.
      }
    }
  }

  private static void startTakeover(
      ModelState state, int node, RootManifestModel view, TransitionConsumer steps) {
    int next = state.replica(node).applied + 1;
    if (state.root.epoch < state.bounds.epochs() && view.openSegment().start() <= next) {
      ModelState after = state.copy();
      ReplicaModel candidate = after.mutableReplica(node);
      candidate.becomeFollower();
      candidate.role = Role.FENCING;
      steps.add(after, "n%s starts a takeover of epoch %s", node, view.epoch);
    }
  }
}
