// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.model;

import io.quorate.s3.model.BucketRequest.CreateEntry;
import io.quorate.s3.model.BucketRequest.CreateFenceMarker;
import io.quorate.s3.model.BucketRequest.Delete;
import io.quorate.s3.model.BucketRequest.Publish;
import io.quorate.s3.model.BucketRequest.TakeOver;
import io.quorate.s3.model.SafetyViolationException.Invariant;

/**
 * Model transitions in which the bucket executes a request and the response is delivered or lost.
 */
final class BucketTransitions {
  private BucketTransitions() {}

  static void next(ModelState state, TransitionConsumer steps) {
    for (int i = 0; i < state.requests.size(); i++) {
      if (!state.requests.isRepeated(i)) {
        BucketRequest request = state.requests.get(i);
        ModelState responseLost = state.copy();
        responseLost.requests = state.requests.without(i);
        boolean done = execute(responseLost, request);
        steps.add(responseLost, "%s: %s, response lost", request, done ? "done" : "412");
        if (isAwaited(state, request, done)) {
          ModelState heard = responseLost.copy();
          deliverResponse(heard, request, done);
          steps.add(heard, "%s: %s", request, done ? "done" : "412");
        }
      }
    }
  }

  private static boolean execute(ModelState state, BucketRequest request) {
    return switch (request) {
      case CreateEntry create -> create(state, create.epoch(), create.slot(), create.command());
      case CreateFenceMarker create ->
          create(state, create.epoch(), create.slot(), ModelState.FENCE_MARKER);
      case TakeOver replace -> {
        boolean matches = state.root.version == replace.ifMatch();
        if (matches) {
          if (replace.end() != state.log().last() + 1) {
            throw new SafetyViolationException(
                Invariant.EPOCH_BEGINS_AT_THE_END,
                "the epoch starts at slot "
                    + replace.end()
                    + ", but the log ends at slot "
                    + state.log().last());
          }
          state.root = state.root.withNewLeader(replace.version(), replace.end());
          state.commit();
        }
        yield matches;
      }
      case Publish replace -> {
        boolean matches = state.root.version == replace.ifMatch();
        if (matches) {
          state.root = state.root.withSnapshot(replace.version(), replace.slot());
        }
        yield matches;
      }
      case Delete delete -> {
        state.put(delete.epoch(), delete.slot(), ModelState.ABSENT);
        yield true;
      }
    };
  }

  private static boolean create(ModelState state, int epoch, int slot, int object) {
    boolean absent = state.object(epoch, slot) == ModelState.ABSENT;
    if (absent) {
      state.put(epoch, slot, object);
      state.commit();
    }
    return absent;
  }

  /**
   * Returns true if the sender acts on the response. The sender ignores the response to a failed
   * update of the root manifest, because it reads the manifest to determine the outcome.
   */
  private static boolean isAwaited(ModelState state, BucketRequest request, boolean done) {
    return switch (request) {
      case CreateEntry create -> {
        ReplicaModel sender = state.replica(create.node());
        yield sender.runNumber == create.runNumber()
            && sender.isLeaderOf(create.epoch())
            && sender.isInFlight(create.slot());
      }
      case TakeOver replace -> done && isAwaited(state, replace.node(), replace.version());
      case Publish replace -> done && isAwaited(state, replace.node(), replace.version());
      // The sender ignores the response and reads the slot to learn the outcome.
      case CreateFenceMarker create -> false;
      case Delete delete -> false;
    };
  }

  /**
   * Returns true if the node is waiting for this root update. Versions are unique, so only the
   * process that sent the update can be waiting for it.
   */
  private static boolean isAwaited(ModelState state, int node, int version) {
    return state.replica(node).replacement == version;
  }

  private static void deliverResponse(ModelState state, BucketRequest request, boolean done) {
    switch (request) {
      case CreateEntry create -> {
        if (done) {
          LeaderTransitions.onDurable(state, create.node(), create.slot());
        } else if (state.bounds.enforces(SafetyRule.READ_BACK_WHAT_IS_UNCLEAR)) {
          LeaderTransitions.onFound(state, create.node(), create.slot());
        } else {
          state.mutableLog().reportNotCommitted(create.command());
        }
      }
      case TakeOver replace -> TakeoverTransitions.becomeLeader(state, replace.node());
      case Publish replace -> LeaderTransitions.onPublished(state, replace.node());
      case CreateFenceMarker create -> {}
      case Delete delete -> {}
    }
  }
}
