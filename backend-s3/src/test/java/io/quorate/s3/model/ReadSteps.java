// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.model;

import io.quorate.s3.model.Replica.Read;
import io.quorate.s3.model.Replica.Role;
import io.quorate.s3.model.Violation.Promise;

/** Model transitions for linearizable reads: leader reads, follower reads and lease reads. */
final class ReadSteps {
  private ReadSteps() {}

  static void next(State state, int node, Steps steps) {
    Replica reader = state.replica(node);
    if (state.scope.hasLeases()) {
      readByLease(state, node);
    } else if (reader.read == null) {
      ask(state, node, steps);
    } else if (reader.read.slot() == 0) {
      answer(state, node, reader.read, steps);
    } else if (reader.applied >= reader.read.slot()) {
      serve(state, node, steps);
    }
  }

  private static void readByLease(State state, int node) {
    Replica leader = state.replica(node);
    boolean holds =
        leader.role == Role.LEADING
            && state.now < leader.leaseEnd
            && state.now >= leader.waitsUntil;
    if (holds && state.may(Budget.READS)) {
      checkFresh(node, leader.applied, state.log().shown());
    }
  }

  private static void checkFresh(int node, int applied, int needs) {
    if (applied < needs) {
      throw new Violation(
          Promise.READS_ARE_FRESH,
          "n"
              + node
              + " serves a read at slot "
              + applied
              + ", but slot "
              + needs
              + " was already observed");
    }
  }

  private static void ask(State state, int node, Steps steps) {
    boolean asks = state.replica(node).role == Role.LEADING || isFollowing(state, node);
    for (int other = 0;
        asks && state.may(Budget.READS) && other < state.scope.replicas();
        other++) {
      Replica leader = state.replica(other);
      boolean asked = isFollowing(state, node) || other == node;
      if (leader.role == Role.LEADING && asked) {
        int barrier =
            state.scope.keeps(Rule.WAIT_FOR_WHAT_WAS_SENT_BEFORE_A_READ)
                ? leader.next - 1
                : leader.applied;
        State after = state.copy();
        after.spend(Budget.READS);
        after.change(node).read = new Read(state.log().shown(), other, leader.epoch, barrier, 0);
        steps.add(after, "n%s requests a read index from n%s", node, other);
      }
    }
  }

  private static boolean isFollowing(State state, int node) {
    return state.replica(node).role == Role.FOLLOWER;
  }

  private static void answer(State state, int node, Read read, Steps steps) {
    Replica leader = state.replica(read.leader());
    boolean confirmed =
        state.root.epoch == read.epoch()
            || !state.scope.keeps(Rule.CHECK_THE_ROOT_AFTER_A_READ_HAS_COME);
    if (leader.leads(read.epoch()) && leader.applied >= read.barrier() && confirmed) {
      State after = state.copy();
      // Slot 0 means no reply yet, so use at least 1 even if the leader has applied nothing.
      after.change(node).read = read.answered(Math.max(1, leader.applied));
      if (node == read.leader() || leader.applied == 0) {
        serve(after, node, steps);
      } else {
        steps.add(
            after, "n%s replies to n%s with read index %s", read.leader(), node, leader.applied);
      }
    }
  }

  private static void serve(State state, int node, Steps steps) {
    State after = state.copy();
    Replica reader = after.change(node);
    checkFresh(node, reader.applied, reader.read.needs());
    reader.read = null;
    after.changeLog().show(reader.applied);
    steps.add(after, "n%s serves a read at slot %s", node, reader.applied);
  }
}
