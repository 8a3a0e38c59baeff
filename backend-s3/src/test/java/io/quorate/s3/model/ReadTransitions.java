// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.model;

import io.quorate.s3.model.ReplicaModel.Read;
import io.quorate.s3.model.ReplicaModel.Role;
import io.quorate.s3.model.SafetyViolationException.Invariant;

/** Model transitions for linearizable reads: leader reads, follower reads and lease reads. */
final class ReadTransitions {
  private ReadTransitions() {}

  static void next(ModelState state, int node, TransitionConsumer steps) {
    ReplicaModel reader = state.replica(node);
    if (state.bounds.hasLeases()) {
      readByLease(state, node);
    } else if (reader.read == null) {
      startRead(state, node, steps);
    } else if (reader.read.slot() == 0) {
      answerReadIndex(state, node, reader.read, steps);
    } else if (reader.applied >= reader.read.slot()) {
      serve(state, node, steps);
    }
  }

  private static void readByLease(ModelState state, int node) {
    ReplicaModel leader = state.replica(node);
    boolean holds =
        leader.role == Role.LEADING
            && state.now < leader.leaseEnd
            && state.now >= leader.leaseWaitEnd;
    if (holds && state.hasBudget(BoundedAction.READS)) {
      checkFresh(node, leader.applied, state.log().observed());
    }
  }

  private static void checkFresh(int node, int applied, int requiredSlot) {
    if (applied < requiredSlot) {
      throw new SafetyViolationException(
          Invariant.READS_ARE_FRESH,
          "n"
              + node
              + " serves a read at slot "
              + applied
              + ", but slot "
              + requiredSlot
              + " was already observed");
    }
  }

  private static void startRead(ModelState state, int node, TransitionConsumer steps) {
    boolean asks = state.replica(node).role == Role.LEADING || isFollowing(state, node);
    for (int other = 0;
        asks && state.hasBudget(BoundedAction.READS) && other < state.bounds.replicas();
        other++) {
      ReplicaModel leader = state.replica(other);
      boolean asked = isFollowing(state, node) || other == node;
      if (leader.role == Role.LEADING && asked) {
        int barrier =
            state.bounds.enforces(SafetyRule.WAIT_FOR_WHAT_WAS_SENT_BEFORE_A_READ)
                ? leader.next - 1
                : leader.applied;
        ModelState after = state.copy();
        after.consumeBudget(BoundedAction.READS);
        after.mutableReplica(node).read =
            new Read(state.log().observed(), other, leader.epoch, barrier, 0);
        steps.add(after, "n%s requests a read index from n%s", node, other);
      }
    }
  }

  private static boolean isFollowing(ModelState state, int node) {
    return state.replica(node).role == Role.FOLLOWER;
  }

  private static void answerReadIndex(
      ModelState state, int node, Read read, TransitionConsumer steps) {
    ReplicaModel leader = state.replica(read.leader());
    boolean confirmed =
        state.root.epoch == read.epoch()
            || !state.bounds.enforces(SafetyRule.CHECK_THE_ROOT_AFTER_A_READ_HAS_COME);
    if (leader.isLeaderOf(read.epoch()) && leader.applied >= read.barrier() && confirmed) {
      ModelState after = state.copy();
      // Use a read index of at least 1 even if the leader has applied nothing, because 0 means that
      // there is no reply yet.
      after.mutableReplica(node).read = read.withReadIndex(Math.max(1, leader.applied));
      if (node == read.leader() || leader.applied == 0) {
        serve(after, node, steps);
      } else {
        steps.add(
            after, "n%s replies to n%s with read index %s", read.leader(), node, leader.applied);
      }
    }
  }

  private static void serve(ModelState state, int node, TransitionConsumer steps) {
    ModelState after = state.copy();
    ReplicaModel reader = after.mutableReplica(node);
    checkFresh(node, reader.applied, reader.read.requiredSlot());
    reader.read = null;
    after.mutableLog().observe(reader.applied);
    steps.add(after, "n%s serves a read at slot %s", node, reader.applied);
  }
}
