// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.model;

import java.util.Arrays;

/**
 * A model state: the bucket, the in-flight requests and the replicas. Transitions modify a copy,
 * which shares the unchanged parts.
 */
final class ModelState {
  static final int ABSENT = 0;
  static final int FENCE_MARKER = 127;

  final ModelBounds bounds;
  RootManifestModel root = RootManifestModel.initial();
  PendingRequests requests = PendingRequests.NONE;
  int now;
  private final ReplicaModel[] replicas;
  private byte[] objects;
  private CommittedLog log;
  private int versions = 1;
  private int[] spent = new int[BoundedAction.values().length];

  /** Creates the initial state, in which the first replica leads a new group. */
  ModelState(ModelBounds bounds) {
    this.bounds = bounds;
    this.objects = new byte[(bounds.epochs() + 1) * (bounds.slots() + 1)];
    this.log = new CommittedLog(bounds.slots());
    this.replicas = new ReplicaModel[bounds.replicas()];
    Arrays.setAll(replicas, i -> new ReplicaModel());
    replicas[0].becomeLeader(root);
    replicas[0].leaseEnd = bounds.leaseTicks();
  }

  private ModelState(ModelState other) {
    this.bounds = other.bounds;
    this.root = other.root;
    this.requests = other.requests;
    this.now = other.now;
    this.versions = other.versions;
    this.replicas = other.replicas.clone();
    this.objects = other.objects;
    this.log = other.log;
    this.spent = other.spent;
  }

  ModelState copy() {
    return new ModelState(this);
  }

  ReplicaModel replica(int node) {
    return replicas[node];
  }

  /** Returns the replica for modification, copying it first. */
  ReplicaModel mutableReplica(int node) {
    replicas[node] = replicas[node].copy();
    return replicas[node];
  }

  CommittedLog log() {
    return log;
  }

  /** Returns the log for modification, copying it first. */
  CommittedLog mutableLog() {
    log = log.copy();
    return log;
  }

  boolean hasBudget(BoundedAction budget) {
    return spent[budget.ordinal()] < bounds.budget(budget);
  }

  /** Counts one occurrence of the action and returns the new count. */
  int consumeBudget(BoundedAction budget) {
    spent = spent.clone();
    return ++spent[budget.ordinal()];
  }

  /**
   * Returns a unique version for a new root manifest. The version stands in for the random nonce
   * that makes each real manifest's ETag unique.
   */
  int nextVersion() {
    versions++;
    return bounds.enforces(SafetyRule.GIVE_EACH_ROOT_A_NEW_NONCE) ? versions : root.version + 1;
  }

  void send(BucketRequest request) {
    requests = requests.plus(request);
  }

  /** Returns the command in a slot, {@link #FENCE_MARKER} or {@link #ABSENT}. */
  int object(int epoch, int slot) {
    return objects[indexOf(epoch, slot)];
  }

  boolean isEntry(int epoch, int slot) {
    int found = object(epoch, slot);
    return found != ABSENT && found != FENCE_MARKER;
  }

  void put(int epoch, int slot, int object) {
    objects = objects.clone();
    objects[indexOf(epoch, slot)] = (byte) object;
  }

  private int indexOf(int epoch, int slot) {
    return epoch * (bounds.slots() + 1) + slot;
  }

  /**
   * Advances the committed log. A stored entry is committed if the root manifest assigns its slot
   * to its epoch and all earlier entries are committed.
   */
  void commit() {
    for (int slot = log.last() + 1; slot <= bounds.slots(); slot++) {
      int epoch = root.epochOf(slot);
      if (epoch == 0 || !isEntry(epoch, slot)) {
        return;
      }
      mutableLog().append(epoch, object(epoch, slot));
    }
  }

  long fingerprint() {
    StateFingerprint all =
        new StateFingerprint().add(root.fingerprint()).add(requests.fingerprint()).addAll(objects);
    for (ReplicaModel replica : replicas) {
      replica.addTo(all, now);
    }
    log.addTo(all);
    return all.addAll(spent).add(now).add(versions).value();
  }
}
