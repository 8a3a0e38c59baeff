// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.model;

import io.quorate.s3.model.SafetyViolationException.Invariant;

/**
 * Model transitions of a leader, which appends entries, publishes snapshots and detects the end of
 * its epoch.
 */
final class LeaderTransitions {
  private LeaderTransitions() {}

  static void next(ModelState state, int node, TransitionConsumer steps) {
    propose(state, node, steps);
    retryOrReadBack(state, node, steps);
    publish(state, node, steps);
    readRoot(state, node, steps);
    sweep(state, node, steps);
    handOver(state, node, steps);
  }

  private static void propose(ModelState state, int node, TransitionConsumer steps) {
    ReplicaModel leader = state.replica(node);
    boolean admits = state.now >= leader.leaseWaitEnd && !leader.transferring;
    boolean windowOpen =
        leader.next <= leader.applied + state.bounds.window()
            && leader.next <= state.bounds.slots();
    if (admits && windowOpen && state.hasBudget(BoundedAction.COMMANDS)) {
      ModelState after = state.copy();
      int command = after.consumeBudget(BoundedAction.COMMANDS);
      ReplicaModel writer = after.mutableReplica(node);
      int slot = writer.next++;
      writer.recordSent(slot, command, state.now);
      sendEntry(after, node, slot);
      steps.add(after, "n%s sends command %s for slot %s", node, command, slot);
    }
  }

  private static void sendEntry(ModelState state, int node, int slot) {
    ReplicaModel leader = state.replica(node);
    state.send(
        new BucketRequest.CreateEntry(
            node, leader.runNumber, leader.epoch, slot, leader.command(slot)));
  }

  private static void retryOrReadBack(ModelState state, int node, TransitionConsumer steps) {
    ReplicaModel leader = state.replica(node);
    for (int slot = leader.applied + 1; slot < leader.next; slot++) {
      if (leader.isDurable(slot)) {
        continue;
      }
      if (state.hasBudget(BoundedAction.REPETITIONS)) {
        ModelState after = state.copy();
        after.consumeBudget(BoundedAction.REPETITIONS);
        if (!state.bounds.enforces(SafetyRule.COUNT_A_LEASE_FROM_THE_FIRST_SENDING)) {
          after.mutableReplica(node).recordSent(slot, leader.command(slot), state.now);
        }
        if (!state.bounds.enforces(SafetyRule.SEND_THE_SAME_BYTES_AGAIN)) {
          after
              .mutableReplica(node)
              .recordSent(slot, after.consumeBudget(BoundedAction.COMMANDS), state.now);
        }
        sendEntry(after, node, slot);
        steps.add(after, "n%s sends slot %s again", node, slot);
      }
      if (state.object(leader.epoch, slot) != ModelState.ABSENT) {
        ModelState after = state.copy();
        onFound(after, node, slot);
        steps.add(after, "n%s reads back slot %s", node, slot);
      }
    }
  }

  /** Handles the result of reading back an in-flight slot. */
  static void onFound(ModelState state, int node, int slot) {
    ReplicaModel leader = state.mutableReplica(node);
    int found = state.object(leader.epoch, slot);
    if (found == ModelState.FENCE_MARKER) {
      leader.markerSeen = leader.markerSeen == 0 ? slot : Math.min(slot, leader.markerSeen);
      advance(state, node);
    } else if (found == leader.command(slot)) {
      onDurable(state, node, slot);
    } else if (found != ModelState.ABSENT) {
      throw new SafetyViolationException(
          Invariant.SLOTS_HAVE_ONE_WRITER,
          "n" + node + " finds another writer's command " + found + " at slot " + slot);
    }
  }

  /** Handles the confirmation that a slot is durable. */
  static void onDurable(ModelState state, int node, int slot) {
    state.mutableReplica(node).setDurable(slot);
    advance(state, node);
  }

  private static void advance(ModelState state, int node) {
    ReplicaModel leader = state.mutableReplica(node);
    if (!state.bounds.enforces(SafetyRule.ACKNOWLEDGE_WITHOUT_GAPS)) {
      for (int slot = leader.applied + 1; slot < leader.next; slot++) {
        if (leader.isDurable(slot)) {
          state.mutableLog().acknowledge(slot, leader.command(slot));
        }
      }
    }
    while (leader.isDurable(leader.applied + 1)) {
      int slot = leader.applied + 1;
      state.mutableLog().acknowledge(slot, leader.command(slot));
      leader.applied = slot;
      leader.durable >>= 1;
      if (state.bounds.hasLeases()) {
        leader.leaseEnd =
            Math.max(leader.leaseEnd, leader.firstSent(slot) + state.bounds.leaseTicks());
      }
    }
    if (!state.bounds.enforces(SafetyRule.ASK_THE_ROOT_ABOUT_FENCE_MARKERS_AND_GAPS)
        && leader.markerSeen == leader.applied + 1) {
      resolve(state, node, leader.markerSeen);
    }
  }

  /**
   * Ends the leader's epoch. Slots below {@code end} are committed, and the others never will be.
   */
  private static void resolve(ModelState state, int node, int end) {
    ReplicaModel leader = state.mutableReplica(node);
    CommittedLog log = state.mutableLog();
    for (int slot = leader.applied + 1; slot < leader.next; slot++) {
      if (slot < end) {
        log.acknowledge(slot, leader.command(slot));
      } else {
        log.reportNotCommitted(leader.command(slot));
      }
    }
    leader.becomeFollower();
    leader.view = state.root;
  }

  private static void publish(ModelState state, int node, TransitionConsumer steps) {
    ReplicaModel leader = state.replica(node);
    if (leader.replacement == 0
        && !leader.transferring
        && leader.applied > leader.view.snapshot
        && state.hasBudget(BoundedAction.SNAPSHOTS)) {
      ModelState after = state.copy();
      after.consumeBudget(BoundedAction.SNAPSHOTS);
      ReplicaModel publisher = after.mutableReplica(node);
      publisher.replacement = after.nextVersion();
      after.send(
          new BucketRequest.Publish(
              node, leader.runNumber, leader.view.version, publisher.replacement, leader.applied));
      if (!state.bounds.enforces(SafetyRule.RAISE_THE_WATERMARK_BEFORE_DELETING)) {
        deleteBelow(after, leader.view, leader.applied + 1);
      }
      steps.add(after, "n%s publishes a snapshot of slot %s", node, leader.applied);
    }
  }

  /** Handles the confirmation that the root manifest references the leader's new snapshot. */
  static void onPublished(ModelState state, int node) {
    ReplicaModel leader = state.mutableReplica(node);
    RootManifestModel before = leader.view;
    leader.view = state.root;
    leader.replacement = 0;
    if (state.bounds.enforces(SafetyRule.RAISE_THE_WATERMARK_BEFORE_DELETING)) {
      deleteBelow(state, before, state.root.watermark);
    }
    for (int epoch = 1; epoch < state.root.epoch; epoch++) {
      int end = state.root.endOf(epoch);
      if (!state.bounds.enforces(SafetyRule.KEEP_THE_FENCE_MARKER_THAT_ENDS_AN_EPOCH)
          && end < state.root.watermark) {
        state.send(new BucketRequest.Delete(epoch, end));
      }
    }
  }

  private static void deleteBelow(ModelState state, RootManifestModel before, int watermark) {
    for (int slot = before.watermark; slot < watermark; slot++) {
      state.send(new BucketRequest.Delete(before.epochOf(slot), slot));
    }
  }

  private static void readRoot(ModelState state, int node, TransitionConsumer steps) {
    ReplicaModel leader = state.replica(node);
    RootManifestModel root = state.root;
    if (root.epoch != leader.epoch) {
      ModelState after = state.copy();
      resolve(after, node, root.endOf(leader.epoch));
      steps.add(after, "n%s reads the root and learns that epoch %s has ended", node, leader.epoch);
      return;
    }
    if (root.version != leader.view.version) {
      ModelState after = state.copy();
      onPublished(after, node);
      steps.add(after, "n%s reads the root and learns that its snapshot is published", node);
    }
    if (leader.markerSeen != 0 && leader.markerSeen == leader.applied + 1) {
      ModelState after = state.copy();
      resolve(after, node, leader.markerSeen);
      steps.add(
          after,
          "n%s reads the root and confirms the fence marker at slot %s",
          node,
          leader.markerSeen);
    }
    int leaseEnd = state.now + state.bounds.leaseTicks();
    if (state.bounds.hasLeases() && leader.leaseEnd < leaseEnd) {
      ModelState after = state.copy();
      after.mutableReplica(node).leaseEnd = leaseEnd;
      steps.add(after, "n%s reads the root and renews its lease", node);
    }
  }

  /**
   * Models garbage collection, which deletes objects beyond the end of an epoch and truncated
   * entries that were recreated by delayed writes.
   */
  private static void sweep(ModelState state, int node, TransitionConsumer steps) {
    RootManifestModel view = state.replica(node).view;
    for (int epoch = 1; state.hasBudget(BoundedAction.SWEPT) && epoch <= view.epoch; epoch++) {
      int end = epoch == view.epoch ? Integer.MAX_VALUE : view.endOf(epoch);
      for (int slot = 1; slot <= state.bounds.slots(); slot++) {
        boolean below = slot < view.watermark && slot < end && state.isEntry(epoch, slot);
        boolean beyond = slot > end && state.object(epoch, slot) != ModelState.ABSENT;
        if (below || beyond) {
          ModelState after = state.copy();
          after.consumeBudget(BoundedAction.SWEPT);
          after.send(new BucketRequest.Delete(epoch, slot));
          steps.add(after, "n%s deletes slot %s of epoch %s", node, slot, epoch);
        }
      }
    }
  }

  /** Ends the leader's own epoch by fencing the slot after its last entry. */
  private static void handOver(ModelState state, int node, TransitionConsumer steps) {
    ReplicaModel leader = state.replica(node);
    boolean idle = leader.next == leader.applied + 1 && leader.next <= state.bounds.slots();
    if (!leader.transferring && idle && state.hasBudget(BoundedAction.HANDOVERS)) {
      ModelState after = state.copy();
      after.consumeBudget(BoundedAction.HANDOVERS);
      after.mutableReplica(node).transferring = true;
      after.send(new BucketRequest.CreateFenceMarker(node, leader.epoch, leader.next));
      steps.add(after, "n%s fences its own slot %s", node, leader.next);
    } else if (leader.transferring
        && state.object(leader.epoch, leader.next) == ModelState.FENCE_MARKER) {
      ModelState after = state.copy();
      after.mutableReplica(node).becomeFollower();
      steps.add(after, "n%s has fenced its epoch", node);
    }
  }
}
